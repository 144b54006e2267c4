using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>The forms in which a model version with features takes its rows. Immutable.</summary>
internal sealed class CallerSignatures
{
    /// <summary>Derives the forms.</summary>
    /// <param name="requirement">The version's data requirement.</param>
    /// <param name="signature">The version's own signature.</param>
    /// <param name="encoders">For each view whose features another model computes, that model's signature.</param>
    public CallerSignatures(
        DataRequirement requirement,
        ModelSignature signature,
        IReadOnlyDictionary<string, ModelSignature> encoders
    )
    {
        Requirement = requirement;
        Model = signature;

        // A feature that is computed from the row is never sent; the columns that it is computed from are.
        List<TensorSignature> inputs =
        [
            .. signature.Inputs.Where(input =>
                input.Feature is null || !encoders.ContainsKey(input.Feature.View)
            ),
        ];
        var sources = signature
            .Inputs.Select(input => input.Feature)
            .OfType<FeatureOrigin>()
            .SelectMany(origin =>
                encoders.TryGetValue(origin.View, out var encoder)
                    ? encoder.Inputs.Select(input =>
                        ModelFeatureView.AsSent(input, encoder, origin)
                    )
                    : []
            );
        foreach (var input in sources)
        {
            if (!input.Optional && !inputs.Exists(other => ColumnOf(other) == ColumnOf(input)))
                inputs.Add(input);
        }
        Rows = signature with { Inputs = [.. inputs] };

        List<FeatureOrigin> lookups =
        [
            .. inputs.Select(input => input.Feature).OfType<FeatureOrigin>(),
        ];
        foreach (var key in lookups.SelectMany(feature => feature.Keys).Distinct())
        {
            if (!inputs.Exists(input => HoldsKey(input, key)))
                inputs.Add(Extra(key, "BYTES", inputs));
        }
        var featureTime = lookups.Count > 0 ? requirement.Time : null;
        WithKeys = signature with { Inputs = OptionalLast(inputs), FeatureTime = featureTime };

        foreach (
            var time in lookups
                .SelectMany(feature => new[] { requirement.Time, feature.OwnEventTime })
                .OfType<string>()
        )
        {
            if (!inputs.Exists(input => ColumnOf(input) == time))
                inputs.Add(Extra(time, "INT64", inputs) with { Kind = ColumnKind.Date });
        }
        WithTime = signature with { Inputs = OptionalLast(inputs), FeatureTime = featureTime };

        Accepted =
        [
            .. inputs.Concat(signature.Inputs).Select(input => input.Name),
            .. lookups.SelectMany(feature => feature.Keys),
        ];
    }

    /// <summary>The version's data requirement.</summary>
    public DataRequirement Requirement { get; }

    /// <summary>The inputs of the model's file.</summary>
    public ModelSignature Model { get; }

    /// <summary>The inputs that a table's rows fill after their join.</summary>
    public ModelSignature Rows { get; }

    /// <summary>Those inputs and the keys of the views.</summary>
    public ModelSignature WithKeys { get; }

    /// <summary>Those inputs, the keys and the time column.</summary>
    public ModelSignature WithTime { get; }

    /// <summary>The names of all tensors that a request may hold.</summary>
    public HashSet<string> Accepted { get; }

    /// <summary>Returns the column that an input was trained on.</summary>
    public static string ColumnOf(TensorSignature input) => input.Column ?? input.Name;

    // Rows are read into the inputs before the first optional one.
    private static TensorSignature[] OptionalLast(List<TensorSignature> inputs) =>
        [.. inputs.OrderBy(input => input.Optional)];

    // A category holds every key exactly; a floating-point number may lose digits.
    private static bool HoldsKey(TensorSignature input, string key) =>
        input.Feature is null
        && ColumnOf(input) == key
        && input.Datatype is "BYTES" or "INT64" or "INT32" or "BOOL";

    private static TensorSignature Extra(
        string column,
        string datatype,
        List<TensorSignature> inputs
    ) =>
        new()
        {
            Name = inputs.Exists(input => input.Name == column || ColumnOf(input) == column)
                ? column + LookupKeys.Suffix
                : column,
            Datatype = datatype,
            Shape = [-1, 1],
            AllowsMissing = true,
            Column = column,
        };
}
