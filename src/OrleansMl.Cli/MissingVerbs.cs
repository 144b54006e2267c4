namespace OrleansMl.Cli;

/// <summary>Why a noun lacks one of the common verbs, and what to use instead.</summary>
internal static class MissingVerbs
{
    public static IReadOnlyList<(string Noun, string[] Verbs, string Reason)> All { get; } =
    [
        (
            "dataset",
            ["create"],
            "A dataset is created from its first rows. Use 'oml dataset import NAME FILE'."
        ),
        (
            "model",
            ["create"],
            "A model is created with its first version. Use 'oml auto', 'oml train' or 'oml model import'."
        ),
        (
            "connection",
            ["create", "delete"],
            "Connections hold credentials, so an administrator defines them in the silos' configuration, under OrleansMl:Sources. Check one with 'oml connection test NAME'."
        ),
        (
            "experiment",
            ["create"],
            "An experiment is created with its first run. Use 'oml train', or an MLflow client."
        ),
        (
            "tracked-run",
            ["create"],
            "A tracked run is recorded by the code that runs. Use 'oml train', or an MLflow client in 'oml script run'."
        ),
        ("script", ["create"], "A script is not stored, only run. Use 'oml script run PATH'."),
        (
            "script",
            ["list", "show", "delete", "watch", "cancel"],
            "A script runs as a task. Use the same verb with 'oml task'."
        ),
        (
            "notebook",
            ["create"],
            "A notebook is not stored, only run. Use 'oml notebook run PATH'."
        ),
        (
            "notebook",
            ["list", "show", "delete", "watch", "cancel"],
            "A notebook runs as a task. Use the same verb with 'oml task'."
        ),
        (
            "flow",
            ["cancel"],
            "Each run of a flow is a task. Use 'oml task cancel RUN', or 'oml flow pause FLOW' to start no more runs."
        ),
        (
            "key",
            ["delete"],
            "A key stays listed, because the audit log refers to it. Use 'oml key revoke ID'."
        ),
        (
            "token",
            ["list", "show", "delete"],
            "The cluster does not store tokens; each is valid until it expires. Use 'oml token create --minutes N' for a short life."
        ),
        (
            "erasure",
            ["delete"],
            "Erased data cannot be restored. To allow its values in imports again, use 'oml erasure revoke ERASURE'."
        ),
        (
            "erasure",
            ["watch", "cancel"],
            "An erasure runs as a task with the same ID. Use the same verb with 'oml task'."
        ),
        ("retention", ["show"], "A policy is one line of the list. Use 'oml retention list'."),
        (
            "trash",
            ["show"],
            "A resource in the trash cannot be read. Use 'oml trash list' or 'oml trash restore KIND NAME'."
        ),
        (
            "trash",
            ["create"],
            "Deleting a resource moves it to the trash. Use its own noun, as in 'oml model delete NAME'."
        ),
        (
            "trash",
            ["delete"],
            "This would be permanent, so it has a verb of its own. Use 'oml trash purge'."
        ),
    ];

    public static string? Find(string noun, string verb) =>
        All.FirstOrDefault(row =>
            row.Noun == noun && row.Verbs.Contains(verb, StringComparer.Ordinal)
        ).Reason;
}
