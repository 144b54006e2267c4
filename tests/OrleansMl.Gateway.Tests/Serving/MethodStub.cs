using System.Reflection;

namespace OrleansMl.Gateway.Tests.Serving;

/// <summary>Implements any interface with a function from a method's name to its result.</summary>
public class MethodStub : DispatchProxy
{
    private Func<string, object>? _respond;

    public static T Of<T>(Func<string, object> respond)
        where T : class
    {
        var stub = Create<T, MethodStub>();
        ((MethodStub)(object)stub)._respond = respond;
        return stub;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        _respond!(targetMethod!.Name);
}
