using System.Reflection;
using Orleans.Metadata;
using OrleansMl.Services.Operations;

namespace OrleansMl.Hosting.Applications;

/// <inheritdoc cref="GrainTypeNames"/>
internal sealed class PrefixedGrainTypes(OwnAssemblies own, IServiceProvider services)
    : IGrainTypeProvider
{
    public bool TryGetGrainType(Type type, out GrainType grainType)
    {
        grainType = default;
        if (
            !own.Contains(type) || type.GetCustomAttribute<GrainTypeAttribute>() is not { } declared
        )
            return false;

        grainType = GrainType.Create(
            $"{GrainTypeNames.Prefix}{declared.GetGrainType(services, type)}"
        );
        return true;
    }

    /// <summary>Returns whether a call goes to one of OrleansMl's grains or grain services.</summary>
    public static bool IsOurs(IGrainCallContext call, OwnAssemblies own) =>
        GrainTypeNames.HasPrefix(call.TargetId.Type)
        || (call.TargetId.IsSystemTarget() && own.Contains(call.Request.GetInterfaceType()));
}
