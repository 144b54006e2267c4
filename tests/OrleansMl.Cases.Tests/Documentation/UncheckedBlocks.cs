namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>The commands and outputs of the manual that no test runs or compares.</summary>
internal static class UncheckedBlocks
{
    private const string Scripts =
        "Builds, tests or benchmarks the checkout, for minutes or hours.";
    private const string Infrastructure = "Needs a GPU, Kubernetes, Docker or systemd.";
    private const string OwnSilo = "Starts or restores a silo with settings of its own.";
    private const string Download = "Needs a downloaded dataset, or models trained on it.";
    private const string Placeholder = "Has a placeholder for the ID of the reader's own task.";
    private const string OtherData =
        "A message about data or a state that the page's commands do not create.";
    private const string Notation = "A format or protocol, not the output of a command.";
    private const string App = "Sets up or runs the reader's own application.";

    /// <summary>The start of a page's path, a text that the block contains (empty for every block), and the reason.</summary>
    public static IReadOnlyList<(string Page, string Text, string Reason)> All { get; } =
    [
        ("README.md", "scripts/quickstart", Scripts),
        ("docs/contributing/", "", Scripts),
        ("docs/operations/deploy.md", "", Infrastructure),
        ("docs/operations/gpu.md", "", Infrastructure),
        ("docs/operations/kubernetes.md", "", Infrastructure),
        ("docs/operations/backup-and-restore.md", "scripts/restore", OwnSilo),
        ("docs/operations/security.md", "scripts/certs silo", OwnSilo),
        ("docs/operations/web-console.md", "oml up", OwnSilo),
        ("docs/guides/clients/orleans.md", "oml up", OwnSilo),
        ("docs/guides/federated/simulation.md", "fl simulate", Download),
        ("docs/guides/serving/inference-pipelines.md", "oml pipeline", Download),
        ("docs/tutorials/flight-delays.md", "Rscript", Download),
        ("docs/concepts/background-tasks.md", " WORK", Placeholder),
        ("docs/guides/serving/batch-scoring.md", " JOB", Placeholder),
        ("docs/concepts/background-tasks.md", "waiting: ", OtherData),
        ("docs/guides/data/feature-store.md", "row skipped", OtherData),
        ("docs/guides/data/splits.md", "group_leakage", OtherData),
        ("docs/guides/data/validation.md", "blocked: ", OtherData),
        ("docs/guides/data/validation.md", "is unblocked", OtherData),
        ("docs/guides/training/evaluation.md", "imbalanced", OtherData),
        ("docs/guides/training/fine-tuning.md", "Warm start", OtherData),
        ("docs/guides/training/hyperparameter-search.md", "autocorrelated", OtherData),
        ("docs/guides/training/train-a-model.md", "has 2 errors", OtherData),
        ("docs/operations/projects.md", "", OtherData),
        ("docs/operations/rate-limits.md", "RateLimit-Policy", OtherData),
        ("docs/reference/sql-expressions.md", "error: ", OtherData),
        ("docs/guides/automation/event-streams.md", "groups/billing", Notation),
        ("docs/reference/device-protocol.md", "state += ", Notation),
        ("docs/reference/device-protocol.md", "layer0.weight", Notation),
        ("docs/reference/device-protocol.md", "python3 ", App),
        ("docs/guides/clients/dotnet.md", "", App),
        ("docs/guides/federated/dotnet-device.md", "dotnet new", App),
    ];

    public static bool Lists(ManualBlock block) => All.Any(entry => Matches(entry, block));

    public static bool Matches(
        (string Page, string Text, string Reason) entry,
        ManualBlock block
    ) => block.Page.StartsWith(entry.Page, StringComparison.Ordinal) && block.Has(entry.Text);
}
