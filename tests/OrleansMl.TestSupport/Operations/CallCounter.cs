using System.Collections.Concurrent;
using System.Reflection;

namespace OrleansMl.TestSupport.Operations;

/// <summary>Forwards the calls of an interface, and records their names.</summary>
public class CallCounter : DispatchProxy
{
    private object _target = null!;
    private ConcurrentQueue<string> _calls = null!;

    public static T Wrap<T>(T target, ConcurrentQueue<string> calls)
        where T : class
    {
        var proxy = Create<T, CallCounter>();
        var counter = (CallCounter)(object)proxy;
        (counter._target, counter._calls) = (target, calls);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        _calls.Enqueue(targetMethod!.Name);
        return targetMethod.Invoke(
            _target,
            BindingFlags.DoNotWrapExceptions,
            binder: null,
            args,
            culture: null
        );
    }
}
