using System.Diagnostics;

namespace OrleansMl.Hosting.Applications;

/// <summary>Continues an application's trace in OrleansMl's grains, also if the silo does not call <c>AddActivityPropagation</c>.</summary>
internal static class AppTraces
{
    private const string Header = "oml.traceparent";

    private static readonly ActivitySource Source = new("OrleansMl.Serving");

    public static bool IsTracing => Activity.Current is not null && Source.HasListeners();

    /// <summary>Adds the current span to the calls that the calling asynchronous method makes.</summary>
    public static void Send() => RequestContext.Set(Header, Activity.Current!.Id!);

    /// <summary>Starts a span for an incoming call, unless the caller has none or Orleans has started one.</summary>
    public static Activity? Receive(IIncomingGrainCallContext call)
    {
        if (RequestContext.Get(Header) is not string parent)
            return null;

        RequestContext.Remove(Header);
        return Activity.Current is null
            ? Source.StartActivity(
                $"{call.InterfaceMethod.DeclaringType?.Name}/{call.MethodName}",
                ActivityKind.Server,
                parent
            )
            : null;
    }
}
