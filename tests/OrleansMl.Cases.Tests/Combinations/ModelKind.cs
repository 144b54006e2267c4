namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>A kind of model in the combination test.</summary>
/// <param name="Name">Its name; the model is <c>mix-NAME</c>.</param>
/// <param name="Columns">The columns that a caller sends.</param>
/// <param name="Targets">What it predicts.</param>
/// <param name="Settings">The keys of its configuration other than model, dataset and outputs.</param>
internal sealed record ModelKind(string Name, string[] Columns, Target[] Targets, string Settings)
{
    /// <summary>Whether the version is imported, so that it has no run or configuration: a <see cref="Converted"/> file, or else the export of a trained one.</summary>
    public bool IsImported { get; init; }

    /// <summary>A file that a converter wrote, whose one input takes all of <see cref="Columns"/>.</summary>
    public string? Converted { get; init; }

    /// <summary>Whether its inputs come from feature views.</summary>
    public bool HasFeatures => Settings.Contains(" features:", StringComparison.Ordinal);

    public string Model => $"mix-{Name}";

    /// <summary>Returns its training configuration.</summary>
    public string Configuration(string model, int datasetVersion = 1, string more = "") =>
        $"{{ model: {model}, dataset: mix@{datasetVersion}, output_features: [{string.Join(", ", Targets.Select(target => target.Yaml))}], {Settings}{(more.Length == 0 ? "" : $", {more}")} }}";
}
