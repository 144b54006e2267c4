using System.Globalization;
using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking;

/// <summary>Validates what is tracked. The limits are MLflow's, except that values which it would truncate are kept whole. Every check throws <see cref="InvalidInputException"/>.</summary>
public static class TrackingRules
{
    /// <summary>The maximum length of the key of a metric, parameter or tag.</summary>
    public const int MaxKeyLength = 250;

    /// <summary>The maximum length of a parameter's value.</summary>
    public const int MaxParamLength = 100_000;

    /// <summary>The maximum length of the value of a run's tag.</summary>
    public const int MaxTagLength = 100_000;

    /// <summary>The maximum length of the value of an experiment's tag.</summary>
    public const int MaxExperimentTagLength = 5000;

    /// <summary>The maximum length of the name of an experiment or dataset.</summary>
    public const int MaxNameLength = 500;

    private const int MaxDigestLength = 36;

    /// <summary>Checks the key of a metric, parameter or tag. Keys may become file names, so they must be normalized relative paths.</summary>
    /// <param name="key">The key.</param>
    /// <param name="path">The request field, for the message.</param>
    public static void CheckKey(string key, string path)
    {
        CheckLength(key, MaxKeyLength, path);
        foreach (var rune in key.EnumerateRunes())
        {
            if (
                !Rune.IsLetter(rune)
                && !Rune.IsNumber(rune)
                && rune.Value is not ('_' or '-' or '.' or ' ' or ':' or '/')
            )
                throw Invalid(
                    path,
                    $"\"{key}\"",
                    $"Names may only contain alphanumerics, spaces and the characters _ - . : /, got '{rune}'."
                );
        }

        foreach (var segment in key.AsSpan().Split('/'))
        {
            if (
                key.AsSpan(segment) is "" or "." or ".."
                || key.StartsWith("..", StringComparison.Ordinal)
            )
                throw Invalid(
                    path,
                    $"\"{key}\"",
                    "Names may be used as file paths, so a name cannot begin with '..'. A path segment between slashes cannot be empty, '.' or '..'."
                );
        }
    }

    /// <summary>Checks that a string has at most a number of Unicode characters, and no NUL, which PostgreSQL cannot store.</summary>
    public static void CheckLength(string? text, int limit, string path)
    {
        if (text is null)
            return;
        if (text.Length > limit && text.EnumerateRunes().Count() is var length && length > limit)
            throw new InvalidInputException(
                $"'{path}' exceeds the maximum length of {limit} characters: got {length}. Shorten the text, or log it as an artifact."
            );
        if (text.Contains('\0', StringComparison.Ordinal))
            throw new InvalidInputException(
                $"'{path}' contains the character U+0000, which cannot be stored. Remove it."
            );
    }

    /// <summary>Checks everything in a batch.</summary>
    public static void Check(RunBatch batch)
    {
        string? checkedKey = null;
        foreach (var (index, metric) in batch.Metrics.Index())
        {
            // Most points repeat the previous key and carry nothing else.
            if (
                metric.Key != checkedKey
                || metric
                    is not {
                        Timestamp: >= 0,
                        ModelId: null,
                        DatasetName: null,
                        DatasetDigest: null
                    }
            )
                Check(metric, $"metrics[{index}]");
            checkedKey = metric.Key;
        }

        CheckPairs(batch.Params, MaxParamLength, "params");
        CheckPairs(batch.Tags, MaxTagLength, "tags");
        if (
            batch.Params.Count > 1
            && batch.Params.CountBy(pair => pair.Key).FirstOrDefault(count => count.Value > 1).Key
                is { } repeated
        )
            throw new InvalidInputException(
                $"Duplicate parameter keys have been submitted: '{repeated}' occurs more than once. Send one value for each key."
            );

        foreach (var dataset in batch.Datasets)
            Check(dataset);
        foreach (var model in batch.Models)
            CheckLength(model.ModelId, MaxKeyLength, "model_id");
    }

    /// <summary>Checks the keys and values of parameters or tags.</summary>
    public static void CheckPairs(
        IEnumerable<KeyValuePair<string, string>> pairs,
        int maxValueLength,
        string path
    )
    {
        foreach (var (index, (key, value)) in pairs.Index())
        {
            CheckKey(key, $"{path}[{index}].key");
            CheckLength(value, maxValueLength, $"{path}[{index}].value");
        }
    }

    /// <summary>Creates the error for a request field's value, in the form that MLflow's clients know.</summary>
    public static InvalidInputException Invalid(string path, string value, string reason) =>
        new($"Invalid value {value} for parameter '{path}' supplied: {reason}");

    private static void Check(TrackedMetric metric, string path)
    {
        CheckKey(metric.Key, $"{path}.name");
        CheckLength(metric.ModelId, 100, $"{path}.model_id");
        CheckLength(metric.DatasetName, MaxNameLength, $"{path}.dataset_name");
        CheckLength(metric.DatasetDigest, MaxDigestLength, $"{path}.dataset_digest");
        if (metric.Timestamp < 0)
            throw Invalid(
                $"{path}.timestamp",
                metric.Timestamp.ToString(CultureInfo.InvariantCulture),
                "Timestamp must be a nonnegative number of milliseconds since 1970."
            );
    }

    private static void Check(DatasetInput dataset)
    {
        CheckLength(dataset.Name, MaxNameLength, "name");
        CheckLength(dataset.Digest, MaxDigestLength, "digest");
        CheckLength(dataset.SourceType, MaxKeyLength, "source_type");
        CheckLength(dataset.Source, 65_535, "source");
        CheckLength(dataset.Schema, 1_048_575, "schema");
        CheckLength(dataset.Profile, 16_777_215, "profile");
        foreach (var (key, value) in dataset.Tags)
        {
            CheckLength(key, 255, "key");
            CheckLength(value, 500, "value");
        }
    }
}
