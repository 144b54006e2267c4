using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>Reads silo metadata.</summary>
internal static class SiloTags
{
    extension(ISiloMetadataCache metadata)
    {
        /// <summary>Returns a silo's name, or null if its metadata has not arrived.</summary>
        public string? NameOf(SiloAddress silo) =>
            metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(SiloMetadataKeys.Name);

        /// <summary>Checks whether a silo's comma-separated metadata, such as roles or accelerators, contains a value.</summary>
        public bool Has(SiloAddress silo, string key, string wanted) =>
            Contain(metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(key), wanted);
    }

    /// <summary>Checks whether a comma-separated list contains a value.</summary>
    public static bool Contain(string? values, string wanted) =>
        values is not null
        && values
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Contains(wanted);
}
