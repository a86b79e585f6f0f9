"""Reads Iceberg tables with PyIceberg: rows.py CATALOG_URL STORE_URL FOLDER TABLE...

Writes FOLDER/TABLE.json with the table's position, and each row as [partition, offset, n].
"""

import json
import pathlib
import sys

from pyiceberg.catalog.rest import RestCatalog

url, store, folder, *names = sys.argv[1:]
login = {"type": "basic", "basic": {"username": "app", "password": "app-secret"}}
catalog = RestCatalog("soak", **{"uri": url, "auth": login, "s3.endpoint": store, "s3.region": "eu-west-1"})
for name in names:
    table = catalog.load_table(("kafka", name))
    position = json.loads(table.current_snapshot().summary["barnabas.position"])
    found = table.scan(selected_fields=("_kafka", "n")).to_arrow().flatten()
    columns = (found[column].to_pylist() for column in ("_kafka.partition", "_kafka.offset", "n"))
    pathlib.Path(folder, f"{name}.json").write_text(json.dumps(position | {"rows": sorted(zip(*columns, strict=True))}))
