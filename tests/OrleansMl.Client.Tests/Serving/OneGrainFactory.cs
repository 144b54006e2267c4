using System.Reflection;

namespace OrleansMl.Client.Tests.Serving;

/// <summary>A grain factory that always returns the same grain.</summary>
public class OneGrainFactory : DispatchProxy
{
    public object? Grain { get; set; }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Grain;
}
