using OrleansMl.Contracts;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>Validates device labels. Many devices share a label set, so values must have low cardinality: a platform, not a serial number.</summary>
public static class DeviceLabels
{
    public const int MaxLabels = 16;

    private const int MaxValue = 100;

    /// <summary>Validates and returns the labels.</summary>
    /// <exception cref="InvalidInputException">A label is invalid. The message says which and why.</exception>
    public static IReadOnlyDictionary<string, string> Check(
        IReadOnlyDictionary<string, string> labels
    )
    {
        ArgumentNullException.ThrowIfNull(labels);
        if (labels.Count > MaxLabels)
            throw new InvalidInputException(
                $"labels: expected at most {MaxLabels} device labels, got {labels.Count}."
            );
        foreach (var (name, value) in labels)
        {
            if (!ResourceName.IsValid(name))
                throw new InvalidInputException(
                    $"labels: '{name}' is not a valid label name: expected 1 to {ResourceName.MaxLength} characters (lower-case letters, digits, '.', '_' and '-'), beginning with a letter or digit."
                );
            if (value is not { Length: > 0 and <= MaxValue } || value.Any(char.IsControl))
                throw new InvalidInputException(
                    $"labels: '{name}' has the value '{value}': expected 1 to {MaxValue} characters without control characters."
                );
        }
        return labels;
    }
}
