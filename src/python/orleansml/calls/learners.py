from .._bodies import Document, document_body
from .._transport import Transport, api
from .._warnings import warn_of_effects
from ..learner import Learner


class LearnerCalls:
    _transport: Transport

    def save_learner(self, topic: str, name: str, definition: Document) -> Learner:
        """Creates or updates a learner, and creates its topics if necessary.

        `definition` has the keys of a learner's YAML file: a dict, YAML text or the path of a file.
        """
        saved = self._transport.send("PUT", api("topics", topic, "learners", name), document_body(definition))
        warn_of_effects(saved)
        return Learner(self._transport, topic, name)

    def get_learner(self, topic: str, name: str) -> Learner:
        """Returns an existing learner, without contacting the cluster."""
        return Learner(self._transport, topic, name)
