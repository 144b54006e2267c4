namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>The commands of the manual that no test runs. <see cref="UnrunBlockTests"/> checks them without running them.</summary>
internal static class UnrunBlocks
{
    private const string Scripts =
        "Builds, tests or benchmarks the checkout, for minutes or hours.";
    private const string Infrastructure = "Needs a GPU, Kubernetes, Docker or systemd.";
    private const string Download = "Needs a downloaded dataset, or models trained on it.";
    private const string App = "Sets up or runs the reader's own application.";

    /// <summary>The start of a page's path, a text that the block contains (empty for every block), and the reason.</summary>
    public static IReadOnlyList<(string Page, string Text, string Reason)> All { get; } =
    [
        ("README.md", "scripts/quickstart", Scripts),
        ("README.md", "scripts/test", Scripts),
        ("docs/contributing/", "", Scripts),
        ("docs/guides/federated/typescript-device.md", "", App),
        ("docs/operations/deploy.md", "docker ", Infrastructure),
        ("docs/operations/gpu.md", "", Infrastructure),
        ("docs/operations/kubernetes.md", "", Infrastructure),
        ("docs/guides/deployment/import-pretrained.md", "oml ", "Needs a downloaded model."),
        ("docs/guides/federated/simulation.md", "federated-job simulate", Download),
        ("docs/tutorials/flight-delays.md", "Rscript", Download),
        ("docs/guides/clients/dotnet.md", "", App),
        ("docs/guides/federated/dotnet-device.md", "dotnet new", App),
    ];

    public static bool Lists(ManualBlock block) => All.Any(entry => Matches(entry, block));

    public static bool Matches(
        (string Page, string Text, string Reason) entry,
        ManualBlock block
    ) => block.Page.StartsWith(entry.Page, StringComparison.Ordinal) && block.Has(entry.Text);
}
