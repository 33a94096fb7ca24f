"""Takes the pictures of the README: `make screenshots`."""

import os
import unittest

from experiment_test import ExperimentStage
from playwright.sync_api import expect
from stage import ROOT, Classroom


class Screenshots(ExperimentStage):
    def shoot(self, name):
        self.page.screenshot(path=ROOT / f"docs/pictures/{name}.png", animations="disabled")

    def test_failover(self):
        self.up()
        self.serve_web()
        page = self.open(viewport={"width": 1400, "height": 840})
        self.click("Send requests to web")
        self.shows("#services", "answered")
        self.advance("20s")
        self.click("Kill manager1")
        self.shows("#why", "marks manager1 Down")
        slot = page.locator("#truth .dead .task").get_attribute("data-task")
        page.locator(f"#truth .running[data-task='{slot}']").click()
        self.shoot("failover")

    def test_experiment(self):
        faults = ["power-cut leader", "power-cut node-of(s_db.1)", "drain node-of(s_api.1)", "kill-task s_db"]
        self.open_report("--seeds", "30", "--max-outage", "30s", *(f"--fault={fault}" for fault in faults))
        self.shoot("experiment")

    def test_partition(self):
        self.up()
        self.serve_web()
        page = self.open(viewport={"width": 1700, "height": 840}, color_scheme="dark")
        self.lab.verb("chaos", "partition", "manager1 worker1 | manager2 manager3 worker2 worker3")
        self.advance("70s")
        page.get_by_label("As seen by").select_option("manager1")
        self.shows("#belief", "out of date")
        self.shoot("partition")

    def test_teacher(self):
        room = Classroom(os.environ["SWARMLAB"], "--lab", "103")
        self.addCleanup(room.remove)
        for name, exercises in [("Student A", 0), ("Student B", 1), ("Student C", 2)]:
            student = room.join(name)
            student.connect()
            for part in student.hear("book")["parts"]:
                if "exercise" in part and exercises == 0:
                    student.click(part["line"])
                    break
                for command in part.get("commands", [])[:1] + part.get("solution", [])[:1]:
                    student.click(command["line"])
                if "exercise" in part:
                    student.click(part["line"])
                    exercises -= 1
            self.addCleanup(student.close)
        self.new_page("http://127.0.0.1", viewport={"width": 1400, "height": 540}).goto(room.teacher_url)
        self.shows("#roster", "Student C")
        self.shoot("teacher")

    def test_lesson(self):
        self.up("--lab", str(ROOT / "labs/103-why-is-it-pending.lab.md"))
        page = self.open(viewport={"width": 1400, "height": 900})
        for block in page.locator(".desk-block").all()[:2]:
            block.get_by_role("button").click()
            expect(block).to_contain_text("✓ Done")
        page.locator(".tray .task").first.click()
        self.shows("#why", "Why it cannot be scheduled")
        self.shoot("lesson")


unittest.main()
