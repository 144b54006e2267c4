using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.Core.Features;

/// <summary>Infers the types of a view's SQL features.</summary>
public static class FeatureTypes
{
    /// <summary>Returns the view with a type for each expression that declares none.</summary>
    /// <exception cref="Contracts.InvalidInputException">An expression is invalid.</exception>
    public static FeatureViewDocument Infer(
        FeatureViewDocument view,
        IReadOnlyList<DatasetColumn> schema,
        IRowExpressions sql
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        return view with { Features = [.. view.Features.Select(Typed)] };

        FeatureDocument Typed(FeatureDocument feature) =>
            feature.Type is not null || feature.Value == feature.Name || IsColumn(feature.Value)
                ? feature
                : feature with
                {
                    Type = $"{sql.InferKind(schema, feature.Name, feature.Value)}",
                };

        bool IsColumn(string value) => schema.Any(column => column.Name == value);
    }

    /// <summary>Returns the kind of a feature's expression.</summary>
    public static ColumnKind KindOf(FeatureDocument feature)
    {
        ArgumentNullException.ThrowIfNull(feature);
        return Enum.Parse<ColumnKind>(feature.Type ?? "number", ignoreCase: true);
    }
}
