using OrleansMl.Contracts;

namespace OrleansMl.Core.Federated.Devices;

/// <summary>The rule for devices' labels. Many devices share a set, so that values must be few: a platform, not a serial number.</summary>
public static class DeviceLabels
{
    /// <summary>The most labels of a device.</summary>
    public const int MostLabels = 16;

    private const int MaxValue = 100;

    /// <summary>Returns the labels.</summary>
    /// <exception cref="InvalidInputException">They break the rule; the message says which one and how.</exception>
    public static IReadOnlyDictionary<string, string> Check(
        IReadOnlyDictionary<string, string> labels
    )
    {
        ArgumentNullException.ThrowIfNull(labels);
        if (labels.Count > MostLabels)
            throw new InvalidInputException(
                $"labels: expected at most {MostLabels} device labels, got {labels.Count}."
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
