"""Gives the archive the names of many segments after its last one, and prints the name that follows them.

Each is a link to one real segment, so no recovery can replay them. Arguments: the archive's folder, their number.
"""
import os
import pathlib
import re
import shutil
import sys

archive, count = pathlib.Path(sys.argv[1]), int(sys.argv[2])
last = max(path for path in archive.glob("*/*") if re.match("[0-9A-F]{24}-", path.name))
timeline, first = last.name[:8], int(last.name[8:16], 16) * 256 + int(last.name[16:24], 16) + 1


def name(number):
    return f"{timeline}{number // 256:08X}{number % 256:08X}"


for number in range(first, first + count):
    folder = archive / name(number)[:16]
    target = f"{folder}/{name(number)}{last.name[24:]}"

    # A file can have only 65,000 links.
    if number % 256 == 0:
        folder.mkdir(mode=0o750)
    if (number - first) % 50000 == 0:
        source = shutil.copy2(last, target)
    else:
        os.link(source, target)
print(name(first + count))
