using OrleansMl.Contracts;

namespace OrleansMl.Mlflow.Registry;

/// <summary>MLflow's stages. They label versions and move no traffic.</summary>
internal static class ModelStages
{
    public const string Staging = "Staging";
    public const string Production = "Production";
    public const string Archived = "Archived";

    private static readonly string[] All = ["None", Staging, Production, Archived];

    public static string Parse(string text) =>
        Array.Find(All, stage => stage.Equals(text, StringComparison.OrdinalIgnoreCase))
        ?? throw new InvalidInputException(
            $"Invalid Model Version stage: {text}. Expected one of {string.Join(", ", All)}."
        );
}
