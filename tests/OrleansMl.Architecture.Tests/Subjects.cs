using static OrleansMl.Architecture.Tests.TypeDependencies;

namespace OrleansMl.Architecture.Tests;

/// <summary>The kernel's subjects, from the lowest to the highest. A subject should use only those before it.</summary>
internal static class Subjects
{
    public const string Wiring = "wiring";

    public static string[] Projects { get; } =
    [
        "Core",
        "Services",
        "Grains",
        "Gateway",
        "Storage",
        "Data",
        "Connectors",
        "Bridges",
        "Engines.Onnx",
        "Engines.Torch",
    ];

    /// <summary>
    /// <c>FOLDER</c> stands for that folder in every project, <c>PROJECT:FOLDER</c> for it in one, and <c>PROJECT:</c> for a whole project.
    /// A project's entry wins, and then the longer folder.
    /// </summary>
    public static (string Name, string Folders)[] Order { get; } =
    [
        (
            "base",
            "Artifacts Averaging Blocks Charts Documents Limits Membership Numerics Operations Parsing Privacy Protobuf Scaling Security"
        ),
        ("topics", "Core:Events Storage:Events Bridges:"),
        ("inference", "Graphs Inference OnnxFiles"),
        ("tasks", "Extensibility Work"),
        ("deletion", "Deletion Core:Effects"),
        ("tracking", "Experiments Tracking"),
        ("projects", "Lineage Maintenance Projects"),
        (
            "datasets",
            "Browsing Buckets Connections Datasets Entra Labeling Preprocessing Tensors Validation Core:Erasure Connectors:"
        ),
        ("models", "Models"),
        ("training", "Screening Training Engines.Torch:"),
        ("monitoring", "Feedback Incidents Monitoring Outcomes"),
        ("serving", "Explanations Serving Engines.Onnx:"),
        ("scoring", "Scoring"),
        ("features", "Features"),
        ("comparisons", "Comparisons"),
        ("reports", "Reports Engines.Torch:Reports"),
        ("imports", "Bundles ModelImport Quantization"),
        ("search", "Search"),
        ("code documents", "Code"),
        ("flows", "Flows Schedules Scoring.Schedules"),
        ("subscriptions", "Events"),
        ("effects", "Effects"),
        ("erasure", "Erasure"),
        ("history", "History"),
        (Wiring, "Modules OpenApi Upgrades Engines.Torch:Jobs"),
    ];

    private static readonly Dictionary<string, int> Ranks = Order
        .SelectMany((subject, rank) => subject.Folders.Split(' ').Select(folder => (folder, rank)))
        .ToDictionary();

    /// <summary>Returns the index of a type's subject in <see cref="Order"/>; null for a type outside the kernel.</summary>
    /// <exception cref="InvalidOperationException">The table lacks the type's folder.</exception>
    public static int? RankOf(TypeName type)
    {
        var path = $"{type.Namespace}.";
        if (
            Array.Find(Projects, each =>
                path.StartsWith($"OrleansMl.{each}.", StringComparison.Ordinal)
            )
            is not { } project
        )
            return null;

        var folders = path[$"OrleansMl.{project}.".Length..]
            .Split('.', StringSplitOptions.RemoveEmptyEntries);
        if (folders is [] || IsRegistration(type.Name))
            return Order.Length - 1;

        var prefixes = Enumerable
            .Range(0, folders.Length + 1)
            .Reverse()
            .Select(count => string.Join('.', folders[..count]))
            .ToList();
        var entry = prefixes
            .Select(prefix => $"{project}:{prefix}")
            .Concat(prefixes)
            .FirstOrDefault(Ranks.ContainsKey)
            ?? throw new InvalidOperationException(
                $"Add the folder of {type.Namespace} to a subject in Subjects.cs."
            );
        return Ranks[entry];
    }

    private static bool IsRegistration(string name) =>
        name.EndsWith("Registration", StringComparison.Ordinal)
        || name.EndsWith("ServiceCollectionExtensions", StringComparison.Ordinal);
}
