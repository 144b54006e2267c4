using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Experiments;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>What a handler of MLflow's API receives.</summary>
internal sealed class MlflowCall(HttpContext context, MlflowFields fields)
{
    public HttpContext Context => context;

    /// <summary>The JSON body or the query string.</summary>
    public MlflowFields Fields => fields;

    public TrackingScope Scope { get; } = new(context);

    public CancellationToken Aborted => context.RequestAborted;

    /// <summary>The current time in milliseconds since the Unix epoch.</summary>
    public long Now => Service<TimeProvider>().GetUtcNow().ToUnixTimeMilliseconds();

    public T Service<T>()
        where T : notnull => context.RequestServices.GetRequiredService<T>();

    public string RouteValue(string name) => (string)context.Request.RouteValues[name]!;

    /// <summary>Returns <c>run_id</c>, or <c>run_uuid</c> as older clients name it.</summary>
    public string RunId() =>
        fields.NonEmptyText("run_id")
        ?? fields.NonEmptyText("run_uuid")
        ?? throw fields.Missing("run_id");
}
