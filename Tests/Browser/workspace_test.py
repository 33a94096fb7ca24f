"""The editor, the panes and the links to ports, in a lab of one's own."""

import pathlib

import desk_test
from playwright.sync_api import expect


class Workspace(desk_test.Desk):
    def test_files_are_edited_uploaded_and_downloaded(self):
        self.sit_down()
        text = self.page.get_by_label("File contents")
        self.type(r"printf '\357\273\277a:\r\n  b: 1\r\n' >f.yml; nano f.yml && wc -c f.yml")
        expect(text).to_have_value("\ufeffa:\n  b: 1\n")
        self.assert_accessible()
        text.fill("\ufeffa:\n  b: 1")
        text.press("Enter")
        self.page.keyboard.insert_text("c: 둘")
        self.docker("run", "-v", "/root:/r", "alpine", "sh", "-c", "echo >>/r/f.yml")
        self.page.once("dialog", lambda question: question.dismiss())
        text.press("Control+s")
        self.shows(".editor-status", "was left unchanged")
        self.page.once("dialog", lambda question: question.accept())
        self.click("Save")
        self.shows(".editor-status", "Saved.")
        with self.page.expect_download() as download:
            self.click("Download")
        saved = "\ufeffa:\r\n  b: 1\r\n  c: 둘".encode()
        self.assertEqual(download.value.path().read_bytes(), saved)
        self.click("Close")
        self.prints(f" *{len(saved)} f.yml")

        self.click("Files")
        self.shows(".editor-list", "f.yml")
        upload = pathlib.Path(self.lab.root, "a b.bin")
        upload.write_bytes(bytes(5 << 20))
        self.page.set_input_files(".editor input[type=file]", upload)
        self.shows(".editor-status", "larger than the limit of 4 MiB")
        upload.write_bytes(bytes(range(256)))
        self.page.set_input_files(".editor input[type=file]", upload)
        self.click("a b.bin")
        self.shows(".editor-status", "not plain UTF-8 text")
        with self.page.expect_download() as download:
            self.click("Download")
        self.assertEqual(download.value.path().read_bytes(), upload.read_bytes())

    def test_a_file_that_saving_would_damage_cannot_be_edited(self):
        self.sit_down()
        for name, content in (("utf-16", r"\377\376a\0"), ("cp949", r"\260\372"), ("return", r"a\rb")):
            self.type(f"printf '{content}' >{name}; vi {name}")
            self.shows(".editor-status", "not plain UTF-8 text")
            expect(self.page.get_by_label("File contents")).to_be_hidden()
            self.click("Close")

    def test_two_terminals_on_one_node_and_a_link_to_a_port(self):
        self.sit_down()
        self.type("help; docker events --filter type=service")
        self.prints("Editor: vi FILE")
        self.click("Split")
        self.type("docker service create -d --name web -p 18098:80 nginx:alpine")
        self.prints(".* service create .*name=web")
        first = self.page.locator(".terminal-pane").first
        bar = self.page.get_by_role("separator", name="Width of the first terminal")
        before = first.bounding_box()["width"]
        bar.press("ArrowRight")
        self.assertGreater(first.bounding_box()["width"], before)
        bar.drag_to(first, target_position={"x": 300, "y": 99})
        self.assertAlmostEqual(first.bounding_box()["width"], 300, delta=15)
        self.assert_accessible()
        self.advance("20s")
        with self.page.expect_popup() as popup:
            self.page.get_by_role("link", name=":18098").click()
        expect(popup.value.locator("body")).to_contain_text("Welcome to nginx")
