"""The teacher's page beside scripted students, and what a student sees of the class."""

import os
import re

from playwright.sync_api import expect
from stage import MARKUP, ROOT, Classroom, Stage


class Teacher(Stage):
    def setUp(self):
        self.room = Classroom(os.environ["SWARMLAB"], "--lab", str(ROOT / "Tests/Integration/class-sample.lab.md"))
        self.addCleanup(self.room.remove)

    def visit(self, url, **options):
        self.new_page(self.room.join_url.split("join/")[0], viewport={"width": 1366, "height": 657}, **options)
        self.page.goto(url)
        return self.page

    def test_thirty_students_fit_a_laptop_with_the_stuck_ones_first(self):
        *_, failing, _ = (self.room.join(f"Student {number}") for number in range(1, 31))
        self.addCleanup(failing.close)
        failing.send("answer", question="tasks", choices=[0])
        for _ in range(2):
            failing.run(f"echo '{MARKUP}'; false")
        self.room.teacher("hand", {"student": 30, "raised": True})
        page = self.visit(self.room.teacher_url)
        rows = page.locator("tbody tr")
        expect(rows.nth(0)).to_contain_text("Hand up")
        expect(rows.nth(1)).to_contain_text("2 failed commands")
        for index in range(30):
            expect(rows.nth(index)).to_be_in_viewport(ratio=0.95)
        self.shows("#totals", "0 of 30 passed")
        self.assert_accessible()

        self.click("Student 29")
        expect(page.locator(".commands pre").first).to_have_text(MARKUP)
        self.shows(".commands", "exit 1")
        self.assert_accessible()
        self.click("Bring lab here")
        page.get_by_role("combobox").select_option("2")
        page.locator("#action .primary").click()
        self.shows("#student", "2. Repair")
        expect(page.locator("#action")).to_be_hidden()
        self.click("Close")

        self.click("Answers")
        expect(page.locator(".votes")).to_have_text(["1", "0"])
        expect(page.locator("#answers .good")).to_have_count(0)
        self.click("Reveal the answer")
        expect(page.locator("#answers .good")).to_contain_text(["All nodes", "Managers are workers too."])
        self.assert_accessible()

    def test_a_refusal_with_a_number_is_shown_in_korean(self):
        student = self.visit(self.room.join_url, locale="ko-KR")
        student.get_by_label("이름").fill("가" * 200)
        self.click("참여")
        self.shows("#message", re.compile(r"이름은 최대 \d+자입니다"))

    def test_a_korean_student_raises_a_hand_and_gets_a_message_and_a_quoted_fault(self):
        student = self.visit(self.room.join_url, locale="ko-KR")
        self.shows("main", "선생님이 내 터미널을 볼 수 있습니다")
        student.get_by_label("이름").fill("김민지")
        self.click("참여")
        expect(student.locator(".student-privacy")).to_be_in_viewport()
        self.click("손 들기")
        teacher = self.visit(self.room.teacher_url)
        self.shows("#roster", "Hand up")
        self.choose("Actions for 김민지", "Lower hand")
        self.click("Message to all")
        teacher.get_by_role("textbox").fill(MARKUP)
        self.click("Send")
        expect(student.locator(".student-notices")).to_contain_text(MARKUP)
        expect(student.get_by_role("button", name="손 들기")).to_be_visible()

        self.click("Inject a fault")
        for closing_quote, place, text in [("", "#action", "is not closed"), ("'", "#outcome", "Done in 1 of 1")]:
            teacher.get_by_label("Fault", exact=True).fill("partition 'manager1 | worker1" + closing_quote)
            self.click("Apply to all")
            self.shows(place, text)
