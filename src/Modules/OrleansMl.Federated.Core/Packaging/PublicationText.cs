using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Describes a publication in <c>oml</c> and in the console.</summary>
public static class PublicationText
{
    public static string Audience(DevicePublication publication) =>
        publication switch
        {
            { IsForAllDevices: true } => "all devices",
            { Jobs: [] } => "no devices",
            _ => $"the devices of {string.Join(", ", publication.Jobs)}",
        };

    public static string Status(DevicePublication publication) =>
        publication switch
        {
            { Error: { } error } => error,
            { IsPackaging: true } => "being packaged",
            { Canary: { } canary } => $"{publication.Fraction * 100:0.###}% get version {canary}",
            { Version: null } => "the alias was removed",
            { IsForAllDevices: false, Jobs: [] } => "not published",
            _ => "published",
        };
}
