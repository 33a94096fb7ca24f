"""Two students and a teacher. With $SCREENSHOTS, the pages are saved into that folder."""

import csv
import os

import desk_test
from playwright.sync_api import expect
from stage import MARKUP, Classroom

STACK = """services:
  web:
    image: nginx:alpine
    ports: ["8090:80"]
    configs: [{source: page, target: /usr/share/nginx/html/index.html}]
configs:
  page: {file: page.html}
"""
# What a hostile page would try: the keys in the browser's storage, and the dashboard's routes.
PAGE = """<body><script>
const tell = text => document.body.append(text + ';');
try { localStorage.length; tell('storage'); } catch { tell('no storage'); }
fetch('/lab/dashboard').then(answer => answer.text()).then(() => tell('read'), () => tell('no reading'));
</script>"""


class Class(desk_test.Desk):
    def visit(self, url, width, height):
        page = self.new_page(self.room.join_url.split("join/")[0], viewport={"width": width, "height": height})
        page.on("dialog", lambda question: question.accept())
        page.goto(url)
        return page

    def join(self, name, *size):
        page = self.visit(self.room.join_url, *size)
        self.review("join")
        page.get_by_label("Your name").fill(name)
        self.click("Join")
        self.shows("h1", name)
        self.prompts()
        return page

    def review(self, name):
        self.assert_accessible()
        if folder := os.environ.get("SCREENSHOTS"):
            self.page.screenshot(path=f"{folder}/{name}-{self.page.viewport_size['width']}.png")

    def edit(self, name, text):
        self.type("vi " + name)
        self.shows(".editor-status", "New file")
        self.page.get_by_label("File contents").fill(text)
        self.review("editor")
        self.click("Save")
        self.shows(".editor-status", "Saved.")
        self.click("Close")
        self.prompts()

    def test_a_page_that_has_not_learned_of_its_class_gives_no_remedy_and_asks_again(self):
        self.room = Classroom(os.environ["SWARMLAB"], "--lab", "103")
        self.addCleanup(self.room.remove)
        page = self.join("Ada", 1280, 720)
        page.route("**/about", lambda route: route.abort())
        page.reload()
        self.shows("#truth", "manager1")
        self.room.kill()
        self.shows("#notice", "The lab does not answer. Reconnecting…")
        self.room.verb("up")
        expect(page.locator("#notice")).to_be_empty()
        page.unroute("**/about")
        self.shows("h1", "Ada")

    def test_two_students_and_a_teacher_go_through_a_lesson(self):
        self.room = Classroom(os.environ["SWARMLAB"], "--lab", "103")
        self.addCleanup(self.room.remove)
        teacher = self.visit(self.room.teacher_url, 1280, 720)
        self.shows("#roster", "Nobody has joined")
        self.assertNotIn(self.room.teacher_url, teacher.url)
        other, minji = self.join(MARKUP[:55], 1920, 1080), self.join("김민지", 1280, 720)
        for self.page in (other, minji):
            self.page.get_by_role("radio").first.check()
            self.click("Answer")
            for number in (0, 1):
                self.assertIn("Done", self.finish(self.page.locator(".lesson-block").nth(number)))
            self.click("2. Exercise: a home for the database")
            self.click("Check home-for-db")
            self.shows(".lesson-exercise", "db does not run on worker1")
            self.review("lesson")
        exercise = minji.locator(".lesson-exercise")
        exercise.get_by_text("Solution", exact=True).click()
        exercise.locator(".lesson-block").get_by_role("button").first.click()
        expect(exercise).to_contain_text("Solved")

        minji.get_by_role("tab", name="manager1").click()
        self.edit("stack.yml", STACK)
        self.edit("page.html", PAGE)
        self.type("docker stack deploy --detach=false -c stack.yml own")
        self.prints("verify: Service .* converged")
        with minji.expect_popup() as popup:
            minji.get_by_role("link", name=":8090").click()
        expect(popup.value.locator("body")).to_have_text("no storage;no reading;")
        popup.value.close()

        minji.reload()
        expect(exercise).to_contain_text("Solved")
        self.shows("h1", "김민지")
        self.room.kill()
        self.shows("#notice", "when the class is back")
        self.room.verb("up")
        expect(minji.locator("#notice")).to_be_empty()
        minji.goto(self.room.join_url)
        minji.get_by_role("link", name="Continue as 김민지").click()
        self.prompts()
        self.type("docker stack ls")
        self.prints("own +1")

        self.page = teacher
        stuck, done = teacher.locator("tbody tr").nth(0), teacher.locator("tbody tr").nth(1)
        expect(stuck).to_contain_text(MARKUP[:55])
        expect(stuck.get_by_label("home-for-db: failed")).to_be_visible()
        expect(done.get_by_label("home-for-db: passed")).to_be_visible()
        self.shows("#totals", "Failing 1 · hints 0 · solution 1")
        expect(done).to_contain_text("docker stack ls")
        self.review("teacher")
        with teacher.context.expect_page() as popup:
            self.choose("Actions for 김민지", "Open lab")
        expect(popup.value.locator("#services")).to_contain_text("own_web")
        popup.value.close()
        self.click("Inject a fault")
        teacher.get_by_label("Fault", exact=True).fill("kill worker1")
        self.click("Apply to all")
        self.shows("#outcome", "Done in 2 of 2 labs")
        expect(other.locator("#truth [data-place=worker1]")).to_contain_text("killed")
        self.choose("Actions for " + MARKUP[:55], "Reset")
        self.click("Reset")
        expect(other.locator("#truth [data-place=worker1]")).not_to_contain_text("killed")
        self.click("More class actions")
        for _ in range(2):  # The menu stays open while the roster is redrawn.
            teacher.wait_for_event("response", lambda response: response.url.endswith("/roster"))
        teacher.get_by_role("menuitem", name="Close joins", exact=True).click()
        self.shows("#summary", "closed to new students")
        self.click("Next lesson")
        self.click("Start for all")
        for page in (other, minji):
            expect(page.locator(".lesson-title")).to_contain_text("The routing mesh")
        with teacher.expect_download() as download:
            self.choose("More class actions", "Results as CSV")
        with open(download.value.path(), encoding="utf-8-sig") as file:
            passed = [(row["student"], row["exercise"]) for row in csv.DictReader(file) if row["result"] == "passed"]
        self.assertEqual(passed, [("김민지", "home-for-db")])
