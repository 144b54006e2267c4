using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Publishing;

/// <summary>Decides which version of an alias a device of the model's project gets.</summary>
/// <param name="Stable">The alias's version, or null if the model or the alias does not exist.</param>
/// <param name="Canary">The version in a staged rollout.</param>
public sealed record PublishedAlias(
    string Model,
    string Alias,
    AliasSetting? Setting = null,
    DeviceVersion? Stable = null,
    DeviceVersion? Canary = null
)
{
    /// <summary>Returns the device's version, or null if none is published to it.</summary>
    public DeviceVersion? Choose(long device, IReadOnlyDictionary<string, string> labels)
    {
        if (Setting is null)
            return
                Stable?.Jobs.Values.Any(cohort =>
                    DeviceProjects.IsEligible(labels, DeviceProjects.Of(labels), cohort)
                ) == true
                ? Stable
                : null;
        if (!Setting.IsPublished)
            return null;
        if (Canary is not { Files: not null })
            return Stable;

        // A larger fraction keeps the devices of a smaller one, and each version is tried on different devices.
        var position = KeyHash.Unit(KeyHash.Of($"{Model}@{Canary.Number}/{device}"));
        return position < Setting.Fraction ? Canary : Stable;
    }

    /// <summary>Describes the result of <see cref="Choose"/> to the device.</summary>
    public AliasedModel ToModel(DeviceVersion? version) =>
        new()
        {
            Name = Model,
            Alias = Alias,
            Version = version?.Files is null ? null : version.Number,
            Model = version?.Files?.Model,
            Weights = version?.Files?.Weights,
            Work = version?.Files?.Work,
            // Without the work of a job, there are no personal weights either.
            TrainedBy = version?.Files is { Work: not null } files ? files.TrainedBy : [],
            Reason = version switch
            {
                null => $"'{Model}@{Alias}' has no version that is published to this device.",
                { Files: not null } => null,
                { Error: null } => $"{Model}@{version.Number} is being packaged for devices.",
                _ =>
                    $"{Model}@{version.Number} cannot run on devices. 'oml model devices list {Model}' shows why.",
            },
        };

    public DevicePublication ToPublication() =>
        new()
        {
            Alias = Alias,
            Version = Stable?.Number,
            IsForAllDevices = Setting is { IsPublished: true },
            Jobs =
                Setting is null && Stable is not null
                    ? [.. Stable.Jobs.Keys.Order(StringComparer.Ordinal)]
                    : [],
            Canary = Canary?.Number,
            Fraction = Canary is null ? null : Setting?.Fraction,
            IsPackaging =
                Setting is { IsPublished: true } && (IsPackaging(Stable) || IsPackaging(Canary)),
            Error = Stable?.Error ?? Canary?.Error,
        };

    public static bool IsPackaging(DeviceVersion? version) =>
        version is { Files: null, Error: null };
}
