using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Parses training configurations, reporting all errors in one pass.</summary>
public static class TrainingConfigParser
{
    /// <exception cref="InvalidInputException">The definition is invalid. The message lists each error on its own line, with line, column and key.</exception>
    public static TrainingConfig Parse(string yaml, TrainingConfigLimits? limits = null) =>
        TryParse(yaml, out var config, out var errors, limits)
            ? config
            : throw DocumentError.ToExceptionListingAll("training configuration", errors);

    /// <summary>Parses a configuration. On failure, returns false with all errors in document order.</summary>
    public static bool TryParse(
        string yaml,
        [NotNullWhen(true)] out TrainingConfig? config,
        out IReadOnlyList<DocumentError> errors,
        TrainingConfigLimits? limits = null
    )
    {
        var isValid = Document.TryRead(
            yaml,
            limits ?? TrainingConfigLimits.Default,
            (TrainingConfig read, DocumentParseContext reading) =>
            {
                if (read.Task is TableTask && !reading.Places.ContainsKey("model_type"))
                    read = read with { ModelType = ModelType.Trees };
                if (read.ModelType is ModelType.Auto)
                    read = read with { ModelType = ModelType.Trees, ChoosesModelType = true };

                TrainingConfigRules.Check(read, reading);
                return read with { Source = yaml, Places = reading.Places };
            },
            out config,
            out errors
        );

        // A learner's file looks like the start of an online run's, and would get an error for each key that it lacks.
        if (errors.FirstOrDefault(error => error.Key == "per_key") is { } perKey)
            errors =
            [
                perKey with
                {
                    Message =
                        "'per_key' defines a learner, which needs no training run. Use 'oml learner create NAME FILE'.",
                },
            ];
        return isValid;
    }
}
