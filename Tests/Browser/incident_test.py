"""A generated incident in a class: what the students see, the debrief, and what the teacher gets."""

import csv
import io
import os

import classroom_test
import desk_test
from playwright.sync_api import expect
from stage import Classroom


class Incident(desk_test.Desk):
    visit = classroom_test.Class.visit

    def test_each_student_has_an_own_incident_whose_answers_appear_after_giving_up(self):
        self.room = Classroom(os.environ["SWARMLAB"], "--lab", "incident-1")
        self.addCleanup(self.room.remove)
        students = [self.room.join(name) for name in ["Ada", "Bo"]]
        page = self.visit("about:blank", 1366, 657)
        frames = []
        page.on("websocket", lambda socket: socket.on("framereceived", lambda frame: frames.append(frame)))
        page.goto(students[0].url)
        self.shows(".lesson-title", "Incident, level 1")
        expect(page.locator("#withheld")).to_be_visible()
        expect(page.locator("#stages")).to_be_hidden()
        expect(page.get_by_role("button", name="Present", exact=True)).to_have_count(0)
        self.click("Run on manager1")
        self.prints("ALERT")
        self.assert_accessible()
        self.click("한국어")
        self.shows(".lesson-title", "장애, 난이도 1")
        self.click("English")
        self.click("Hint 1")
        expect(page.locator(".lesson-hint")).to_be_visible()
        self.assertNotIn(b"To prevent it", b"".join(frames))

        self.click("Give up")
        self.shows(".lesson-debrief", "Given up after")
        self.shows(".lesson-debrief", "manager1# monitor")
        self.shows(".lesson-text", "To prevent it")
        expect(page.locator(".lesson-debrief")).to_be_in_viewport()
        expect(page.locator("#stages")).to_be_visible()
        expect(page.locator("#stages").get_by_text("ufw", exact=True).first).to_be_attached()
        self.assert_accessible()

        self.assertIn("is withheld", students[1].run("swarmlab explain"))
        students[1].close()
        rows = list(csv.DictReader(io.StringIO(self.room.verb("status", "--csv").lstrip("\ufeff"))))
        self.assertEqual([(row["used_solution"], row["hints"]) for row in rows], [("true", "1"), ("false", "0")])
        self.assertTrue(all(row["causes"] and row["started_at"] for row in rows))
        seeds = {self.stored_seed(number) for number in [1, 2]}
        self.assertEqual(len(seeds), 2)

    def test_hints_follow_the_repair_and_a_solved_incident_is_followed_by_another(self):
        self.room = Classroom(os.environ["SWARMLAB"], "--lab", "incident-1")
        self.addCleanup(self.room.remove)
        student = self.room.join("Ada")
        page = self.visit(student.url, 1366, 657)
        self.click("Hint 1")
        first = self.stored_seed(1)
        for_teacher = page.request.get(self.room.teacher_url + "commands/1").json()
        self.assertIn("To prevent it", str(for_teacher["story"]))
        for line in for_teacher["repair"]:
            prompt, _, command = line.partition(" ")
            student.run(command, prompt[:-1])
        student.close()
        expect(page.locator(".lesson-debrief")).to_contain_text("Solved after", timeout=120_000)
        self.click("Hint 2 of 3")
        expect(page.get_by_text("The other hints are about what you have repaired")).to_be_visible()
        self.assertEqual(page.request.get(student.url + "about").json()["solved"], ["incident-1"])
        self.click("Next incident")
        expect(page.get_by_role("button", name="Give up")).to_be_attached(timeout=120_000)
        self.assertNotEqual(self.stored_seed(1), first)

    def stored_seed(self, number):
        with open(f"{self.room.folder}/labs/student{number}/book") as file:
            return file.read().partition("seed: ")[2].partition("\\n")[0]
