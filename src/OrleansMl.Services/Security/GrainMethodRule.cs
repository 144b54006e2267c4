using System.Reflection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

/// <summary>The access rule of a grain method, and how calls to it are audited.</summary>
internal sealed record GrainMethodRule(AccessRule Rule, ClientAccessAttribute Access)
{
    /// <summary>The rule of methods that clients cannot call.</summary>
    public static GrainMethodRule Closed { get; } =
        new(default, new ClientAccessAttribute(Permission.None));

    /// <summary>Reads a method's attributes. The method is closed unless it declares both a permission and a resource.</summary>
    public static GrainMethodRule Of(MethodInfo method)
    {
        if (
            Find<ClientAccessAttribute>(method) is not { } access
            || Find<GrainResourceAttribute>(method) is not { } resource
        )
            return Closed;

        return new(
            new(access.Any, resource.Target, resource.Kind, access.Scope, access.OwnerOnly),
            access
        );
    }

    private static T? Find<T>(MethodInfo method)
        where T : Attribute =>
        method.GetCustomAttribute<T>() ?? method.DeclaringType?.GetCustomAttribute<T>();
}
