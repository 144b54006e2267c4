using System.Collections.Immutable;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking.Evaluation;

/// <summary>A named set of test cases for a generative model. Times are milliseconds since the Unix epoch.</summary>
/// <param name="Id">The ID, which begins with <c>d-</c>.</param>
/// <param name="Project">The project that owns the dataset and all its experiments.</param>
/// <param name="Name">The name, which need not be unique.</param>
/// <param name="CreatedAt">The time of creation.</param>
/// <param name="UpdatedAt">The time of the last change to the records or experiments.</param>
public sealed record EvaluationDataset(
    string Id,
    string Project,
    string Name,
    long CreatedAt,
    long UpdatedAt
)
{
    private const int MaxTags = 100;
    private const int MaxExperiments = 1000;

    /// <summary>The tags.</summary>
    public ImmutableDictionary<string, string> Tags { get; init; } =
        ImmutableDictionary<string, string>.Empty;

    /// <summary>The stored IDs of the experiments that use the dataset.</summary>
    public IReadOnlyList<long> ExperimentIds { get; init; } = [];

    /// <summary>The user that the client named at creation.</summary>
    public string? CreatedBy { get; init; }

    /// <summary>The user that the client last named in a record.</summary>
    public string? UpdatedBy { get; init; }

    /// <summary>The type of each field that a record has had, as JSON; null before the first record.</summary>
    public string? Schema { get; init; }

    /// <summary>The number of records.</summary>
    public int RecordCount { get; init; }

    /// <summary>Counts the changes to the records.</summary>
    public long Revision { get; init; }

    /// <summary>Returns the dataset with tags added or replaced.</summary>
    /// <exception cref="InvalidInputException">A tag is too long, or there are too many.</exception>
    public EvaluationDataset WithTags(IReadOnlyDictionary<string, string> tags)
    {
        foreach (var (key, value) in tags)
        {
            TrackingRules.CheckLength(key, TrackingRules.MaxKeyLength, "tags.key");
            TrackingRules.CheckLength(value, TrackingRules.MaxExperimentTagLength, $"tags.{key}");
        }

        var all = Tags.SetItems(tags);
        return all.Count <= MaxTags
            ? this with
            {
                Tags = all,
            }
            : throw new InvalidInputException(
                $"An evaluation dataset can have at most {MaxTags} tags, got {all.Count}."
            );
    }

    /// <summary>Returns the dataset with more experiments.</summary>
    /// <exception cref="InvalidInputException">An experiment belongs to another project, or there are too many.</exception>
    public EvaluationDataset WithExperiments(IReadOnlyList<Experiment> experiments)
    {
        if (experiments.FirstOrDefault(experiment => experiment.Project != Project) is { } other)
            throw new InvalidInputException(
                $"Evaluation dataset '{Name}' belongs to project '{Project}', but experiment '{other.Name}' belongs to project '{other.Project}'. Create a dataset in each project."
            );

        List<long> all = [.. ExperimentIds.Union(experiments.Select(experiment => experiment.Id))];
        return all.Count <= MaxExperiments
            ? this with
            {
                ExperimentIds = all,
            }
            : throw new InvalidInputException(
                $"An evaluation dataset can belong to at most {MaxExperiments} experiments, got {all.Count}."
            );
    }
}
