import base64
import io
import json
import shutil
from pathlib import Path

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from PIL import Image

import orleansml


def photo(seed, kind="JPEG", mode="RGB", **options):
    pixels = np.random.default_rng(seed).integers(0, 256, (24, 40, 3), dtype=np.uint8)
    image = (
        Image.fromarray(pixels[..., 0] * np.uint16(257)) if mode == "I;16" else Image.fromarray(pixels).convert(mode)
    )
    content = io.BytesIO()
    image.save(content, kind, **options)
    return content.getvalue()


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


def contents(dataset, column="image"):
    return [cell and cell["bytes"] for cell in orleansml.Client().export_dataset(dataset)[column]]


def test_photos_are_exported_unchanged_and_a_class_is_appended(silo_environment, oml, tmp_path):
    files = {
        "cat/CMYK.JPG": photo(1, mode="CMYK"),
        "cat/deep.png": photo(2, "PNG", "I;16"),
        "cat/no extension": photo(3, "WEBP", "RGBA"),
        "größe/grey.jpeg": photo(4, mode="L"),
        "größe/palette.jpg": photo(5, "PNG", "P"),
    }
    folder = write(tmp_path / "pets", files | {"cat/._CMYK.JPG": b"x", "cat/Thumbs.db": b"x", "LICENSE": b"free"})
    client = orleansml.Client()

    assert "skipped 2 hidden or system files" in oml("dataset", "import", "pets-cli", f"{folder}/").stdout
    client.import_dataset("pets-folder", folder)
    client.import_dataset("pets-zip", shutil.make_archive("pets", "zip", tmp_path, "pets"))
    client.import_dataset("pets-frame", client.export_dataset("pets-cli"))
    for name in ["pets-cli", "pets-folder", "pets-zip", "pets-frame"]:
        assert contents(name) == list(files.values())
        assert list(client.export_dataset(name)["label"]) == ["cat"] * 3 + ["größe"] * 2

    appended = client.append_dataset("pets-cli", write(tmp_path / "new", {"fox/1.jpg": photo(6)}))
    assert "1 new class: 'fox'" in appended.notes
    oml("dataset", "block", "pets-cli@2", "--reason", "review")
    client.append_dataset("pets-cli", write(tmp_path / "newer", {"owl/1.jpg": photo(7)}))
    oml("dataset", "unblock", "pets-cli@2", "--reason", "reviewed")
    assert contents("pets-cli") == [*files.values(), photo(6), photo(7)]

    oml("dataset", "export", "pets-cli@1", "pets.csv")
    assert list(pd.read_csv("pets.csv")["image"]) == list(files)


def test_a_table_refers_to_files_on_the_client(silo_environment, oml, tmp_path):
    shop = write(tmp_path / "shop", {"img/a, b.jpg": photo(1), "img/é.png": photo(2, "PNG")})
    frame = pd.DataFrame({"photo": ["./img/a, b.jpg", None, "img\\é.png"], "price": [1, 2, 3]})
    frame.to_csv(shop / "items.csv", index=False)
    frame.to_json(shop / "items.jsonl", orient="records", lines=True)
    client = orleansml.Client()

    oml("dataset", "import", "items-csv", shop / "items.csv", "--column", "photo=image")
    oml("dataset", "import", "items-json", shop / "items.jsonl", "--column", "photo=image")
    client.import_dataset("items-file", shop / "items.csv", kinds={"photo": "image"})
    client.import_dataset("items-folder", frame, images=shop / "img")
    paths = frame.assign(photo=[shop / "img/a, b.jpg", None, Path("shop/img/é.png")])
    client.import_dataset("items-frame", paths, kinds={"photo": "image"})
    for name in ["csv", "json", "file", "folder", "frame"]:
        assert contents(f"items-{name}", "photo") == [photo(1), None, photo(2, "PNG")]

    assert (
        "2 new rows have an image that is already" in oml("dataset", "append", "items-csv", shop / "items.csv").stdout
    )
    assert "--column photo=image" in client.import_dataset("items-text", frame).notes[-1]
    # The server can see these files too, but must not read them.
    with pytest.raises(orleansml.InvalidInputError, match="not found among the uploaded files"):
        client.append_dataset("items-frame", paths, images=write(tmp_path / "other", {"x.jpg": photo(3)}))


def test_hugging_face_parquet_keeps_its_class_names_and_audio_is_no_image(silo_environment):
    images = [photo(seed) for seed in range(3)]
    features = {"image": {"_type": "Image"}, "label": {"_type": "ClassLabel", "names": ["cat", "dog"]}}
    table = pa.table(
        {
            "image": [{"bytes": content, "path": None} for content in images],
            "plain": [None, *images[1:]],
            "audio": [{"bytes": b"RIFF\xff\xff\0\0WAVE", "path": "a.wav"}] * 3,
            "label": [1, 0, -1],
        },
        metadata={"huggingface": json.dumps({"info": {"features": features}})},
    )
    pq.write_table(table, "hub.parquet", row_group_size=2)

    dataset = orleansml.Client().import_dataset("hub-images", "hub.parquet")

    assert (contents("hub-images"), contents("hub-images", "plain")) == (images, [None, *images[1:]])
    assert list(dataset.to_pandas()["label"].fillna("none")) == ["dog", "cat", "none"]
    assert any(note.startswith("'audio' was skipped") for note in dataset.notes)


def test_validation_accepts_new_photos_and_blocks_a_repeated_folder(silo_environment, oml, tmp_path):
    first, second = (
        write(tmp_path / f"from{start}", {f"c{i % 2}/{i}.jpg": photo(i) for i in range(start, start + 80)})
        for start in (0, 80)
    )
    oml("dataset", "import", "checked-photos", first)
    Path("expected.yaml").write_text(oml("dataset", "expect", "checked-photos").stdout)
    oml("dataset", "expect", "checked-photos", "--set", "expected.yaml")

    assert "warning" not in oml("dataset", "append", "checked-photos", second).stdout
    repeated = oml("dataset", "append", "checked-photos", second, check=False)
    assert "blocked: 80 of 80 rows are already in the dataset" in repeated.stdout


def test_unlabeled_photos_are_shown_upright_and_become_a_labeled_dataset(silo_environment, oml, tmp_path):
    exif = Image.Exif()
    exif[0x0112] = 6
    files = {f"{i:02}.jpg": photo(i, exif=exif) for i in range(30)}
    client = orleansml.Client()
    client.import_dataset("loose", write(tmp_path / "loose", files))
    Path("labeling.yaml").write_text("{dataset: loose, classes: [a, b]}")
    oml("labeling", "create", "loose", "labeling.yaml")

    rows = json.loads(oml("labeling", "next", "loose", "--count", 12, "--json").stdout)["rows"]
    (image,) = rows[0]["images"]
    assert (image["shape"], len(base64.b64decode(image["pixels"]))) == ([40, 24, 3], 40 * 24 * 3)
    client.set_labels("loose", {row["id"]: "ab"[i % 2] for i, row in enumerate(rows)})
    assert len(client.next_rows("loose", 5)) == 5

    oml("labeling", "apply", "loose")
    assert set() < set(contents("loose-labeled")) <= set(files.values())


def test_auto_imports_a_folder_again_only_after_it_has_changed(silo_environment, oml, tmp_path):
    folder = write(tmp_path / "auto-pets", {f"c{i % 2}/{i}.jpg": photo(i) for i in range(8)})

    def auto(source):
        # The unknown column ends the command after the import.
        return oml("auto", source, "--except", "nothing", check=False, cwd=tmp_path).stdout

    assert "auto-pets@1: 8 rows" in auto("auto-pets/")
    assert "Using auto-pets@1, which was imported from the same folder" in auto("auto-pets")

    write(folder, {"c0/0.jpg": photo(99)})
    assert "auto-pets@2: 8 rows" in auto("auto-pets")
