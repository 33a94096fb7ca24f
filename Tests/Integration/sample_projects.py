"""A student's project for homework.lab.md. Running this file writes the zip files of Tests/Data/Submissions again.

The zip files imitate what these systems are known to write; none was made on Windows or on a Mac.
"""

import pathlib
import unicodedata
import zipfile

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "Data/Submissions"
ASSIGNMENT = FOLDER / "homework.lab.md"
FILES = {
    "run.sh": "#!/bin/sh\nset -e\ndocker stack deploy -d -c stack.yml shop\n",
    "web/가게.html": "my shop\n",
    "stack.yml": """services:
  web:
    image: nginx:alpine
    ports: ["8091:80"]
    deploy: {replicas: 2}
    configs: [{source: page, target: /usr/share/nginx/html/index.html}]
configs:
  page: {file: web/가게.html}
"""}


def write_folder(folder: pathlib.Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(text.encode())


def write_zip(name: str, files: dict[str, str], encoding: str, is_from_unix: bool) -> None:
    """Writes names in an encoding without the flag for UTF-8, by replacing stand-ins of the same length."""
    path = FOLDER / name
    names = {}
    with zipfile.ZipFile(path, "w") as archive:
        for number, (member, text) in enumerate(files.items()):
            info = zipfile.ZipInfo(str(number).ljust(len(member.encode(encoding)), "~"))
            info.create_system = 3 if is_from_unix else 0
            info.external_attr = 0o100755 << 16 if is_from_unix else 0x20
            archive.writestr(info, text, zipfile.ZIP_DEFLATED if len(text) > 20 else zipfile.ZIP_STORED)
            names[info.filename.encode()] = member.encode(encoding)
    for stand_in, encoded in names.items():
        path.write_bytes(path.read_bytes().replace(stand_in, encoded))


def main() -> None:
    windows = {"과제/" + name: text.replace("\n", "\r\n") for name, text in FILES.items()}
    write_zip("windows-cp949.zip", windows, "cp949", is_from_unix=False)
    powershell = {name.replace("/", "\\"): text for name, text in windows.items()}
    write_zip("powershell.zip", powershell, "utf-8", is_from_unix=False)
    mac = {unicodedata.normalize("NFD", "Мой проект/" + name): text for name, text in FILES.items()}
    write_zip("macos.zip", {**mac, "__MACOSX/._run.sh": "\0", ".DS_Store": "\0"}, "utf-8", is_from_unix=True)
    # These documents have only what tells them from other zip files. Unpacked, the slides exceed a project's limit.
    slides = {"ppt/media/film.avi": "\0" * (33 << 20), "[Content_Types].xml": "<Types/>"}
    write_zip("slides.pptx", slides, "utf-8", is_from_unix=False)
    write_zip("report.odt", {"mimetype": "application/vnd.oasis.opendocument.text"}, "utf-8", is_from_unix=False)


if __name__ == "__main__":
    main()
