using System.Text.Json.Nodes;

namespace OrleansMl.Mlflow.GraphQl;

/// <summary>A field that a GraphQL query selects.</summary>
/// <param name="Name">The field's name in the schema.</param>
/// <param name="Alias">Its name in the response; null if that is its own name.</param>
/// <param name="Arguments">Its arguments, with the variables' values filled in.</param>
/// <param name="Selections">The fields selected from it; empty for a scalar.</param>
internal sealed record GraphQlField(
    string Name,
    string? Alias,
    JsonObject Arguments,
    IReadOnlyList<GraphQlField> Selections
);
