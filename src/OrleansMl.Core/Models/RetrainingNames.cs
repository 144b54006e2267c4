using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Models;

/// <summary>The names of the flow and the datasets that continuous training creates for a model.</summary>
public static class RetrainingNames
{
    /// <summary>Marks a change of the serving policy whose section <c>retraining</c> has been checked.</summary>
    public const string CheckedHeader = "oml.retraining";

    private const int MaxFlowLength = 40;
    private const int HashLength = 8;

    public static string Flow(string model) => Join(model, "retraining", MaxFlowLength);

    public static string Dataset(string model) => Join(model, "outcomes", ResourceName.MaxLength);

    public static string HeldDataset(string model) =>
        Join(model, "held-outcomes", ResourceName.MaxLength);

    /// <summary>Returns the dataset of the young predictions, each version of which replaces the one before.</summary>
    public static string OpenDataset(string model) =>
        Join(model, "open-outcomes", ResourceName.MaxLength);

    /// <summary>Returns all three datasets.</summary>
    public static IReadOnlyList<string> Datasets(string model) =>
        [HeldDataset(model), OpenDataset(model), Dataset(model)];

    // The beginning of a name decides its project, so a long one loses its end.
    private static string Join(string model, string suffix, int maxLength)
    {
        var name = $"{model}-{suffix}";
        if (name.Length <= maxLength)
            return name;

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
        return $"{name[..(maxLength - HashLength - 1)]}-{hash[..HashLength]}";
    }
}
