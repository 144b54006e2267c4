using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Operations;

/// <summary>
/// In an application's silo, our grain types have a prefix, because names such as <c>model</c> and <c>topic</c> may belong to its
/// own grains. The standalone server uses none. Stored data never has the prefix.
/// </summary>
internal static class GrainTypeNames
{
    public const string Prefix = "oml.";

    public static bool HasPrefix(GrainType type) => type.AsSpan().StartsWith("oml."u8);

    public static string WithoutPrefix(GrainType type) =>
        HasPrefix(type) ? $"{type}"[Prefix.Length..] : $"{type}";

    /// <summary>Returns the ID that a grain with a stored type name has in this cluster.</summary>
    public static GrainId CreateGrainId(this IGrainFactory grains, string type, string key)
    {
        var known = grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key).GetGrainId();
        return GrainId.Create(HasPrefix(known.Type) ? Prefix + type : type, key);
    }
}
