from .._bodies import Document, document_body
from .._transport import Json, Transport, api, new_id
from ..task import Task, handle_of


class TaskCalls:
    _transport: Transport

    def submit(
        self,
        kind: str,
        document: Document,
        *,
        task_id: str | None = None,
        priority: int | None = None,
        accelerator: str | None = None,
        slots: int | None = None,
        again: bool = False,
    ) -> Task:
        """Submits a background task of any kind, as `oml task create` does, without waiting for it.

        `document` is a dict, YAML text or the path of a file. Repeating a `task_id` returns the same task.
        With `again`, the task runs even if the result of an identical one exists.
        """
        return self._handle(
            self._submit(kind, document, task_id, priority=priority, accelerator=accelerator, slots=slots, again=again)
        )

    def get_task(self, task_id: str) -> Task:
        """Returns the handle of an existing task. For a training run, use `get_run`."""
        return self._handle(self._transport.get(api("work", task_id)))

    def _submit(self, kind: str, document: Document, task_id: str | None = None, **query: object) -> Json:
        body = document_body(document)
        submitted: Json = self._transport.send("POST", api("work", kind), body, workId=task_id or new_id(), **query)
        return submitted

    def _handle(self, raw: Json) -> Task:
        return handle_of(self._transport, raw)
