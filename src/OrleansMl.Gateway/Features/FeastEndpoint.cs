using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Features;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Features;

/// <summary>Serves <c>POST /get-online-features</c> like Feast's feature server.</summary>
internal static class FeastEndpoint
{
    // Unknown members are allowed, because newer clients send more of them.
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    public static async Task<object> ReadAsync(FeatureStore store, HttpContext context)
    {
        var body = await ReadBodyAsync(context);
        var rows = CountRows(body);
        var features = body.FeatureService is { Length: > 0 } service
            ? await FeaturesOfServiceAsync(service, context)
            : body.Features;
        var reading = await FeatureEndpoints.FindAsync(store, features, context);
        var keys = JoinKeys(body, reading.Keys);

        var at = store.MomentOf(null);
        var sink = new FeastSink(reading, rows);
        for (; sink.Row < rows; sink.Row++)
            reading.Read(
                keys.ToDictionary(
                    key => key.Name,
                    key => FeatureEndpoints.Text(key.Values[sink.Row])
                ),
                at,
                sink,
                sink.SetStatus
            );

        var names = reading.Features.Select(each =>
            body.FullFeatureNames ? $"{each.View}__{each.Feature.Name}" : each.Feature.Name
        );
        var keyColumns = keys.Select(key =>
            Column(
                key.Values,
                Enumerable.Repeat("PRESENT", rows),
                Enumerable.Repeat(FeastSink.Never, rows)
            )
        );
        var featureColumns = sink.Values.Select(
            (values, i) => Column(values, sink.Statuses[i], sink.Times[i])
        );
        return new
        {
            metadata = new { feature_names = keys.Select(key => key.Name).Concat(names) },
            results = keyColumns.Concat(featureColumns),
        };
    }

    private static object Column(
        object values,
        IEnumerable<string> statuses,
        IEnumerable<string> times
    ) =>
        new
        {
            values,
            statuses,
            event_timestamps = times,
        };

    private static async Task<FeastBody> ReadBodyAsync(HttpContext context)
    {
        RequestBodies.RequireJson(context.Request);
        using var bytes = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxBodyBytes,
            nameof(GatewayOptions.MaxBodyBytes)
        );
        var body = JsonSerializer.Deserialize<FeastBody>(bytes.Span, Json)
            ?? throw RequestException.Invalid("The body is null: expected a JSON object.");

        if (body.Features is null || body.Features.Any(feature => feature is null))
            throw RequestException.Invalid(
                "features: expected a list of strings such as 'driver_stats:conv_rate', got null."
            );
        if (body.Entities is null)
            throw RequestException.Invalid(
                "entities: expected an object with a list of values per key, got null."
            );
        if (body.Entities.FirstOrDefault(key => key.Value is null).Key is { } name)
            throw RequestException.Invalid(
                $"entities: expected a list of values for '{name}', got null."
            );
        return body;
    }

    private static int CountRows(FeastBody body)
    {
        var rows = body.Entities.Values.Select(values => values.Count).DefaultIfEmpty().Max();
        FeatureStore.RequireRows(rows);
        if (
            body.Entities.FirstOrDefault(key => key.Value.Count != rows) is
            { Key: { } name, Value: var uneven }
        )
            throw RequestException.Invalid(
                $"entities: expected {rows} values for '{name}', got {uneven.Count}. Every entity key needs the same number of values."
            );
        return rows;
    }

    /// <summary>The request's entities under their keys' names. As in Feast, those that no requested view uses are not returned.</summary>
    private static List<(string Name, IReadOnlyList<JsonElement> Values)> JoinKeys(
        FeastBody body,
        IReadOnlyList<string> keys
    )
    {
        var missing = keys.Where(key => !body.Entities.ContainsKey(key)).ToList();
        List<(string, IReadOnlyList<JsonElement>)> found = [];
        foreach (var (name, values) in body.Entities)
        {
            if (keys.Contains(name))
                found.Add((name, values));
            else if (missing.FindAll(key => IsKeyOfEntity(key, name)) is [var key])
            {
                missing.Remove(key);
                found.Add((key, values));
            }
        }

        return missing.Count == 0
            ? found
            : throw RequestException.Invalid(
                $"entities: expected the key '{missing[0]}', got {string.Join(", ", body.Entities.Keys.Select(name => $"'{name}'"))}."
            );
    }

    // Views have no entities, so an entity is recognized by the usual names of its join key: driver_id for driver.
    private static bool IsKeyOfEntity(string key, string entity) =>
        entity.Length > 0
        && key.StartsWith(entity, StringComparison.OrdinalIgnoreCase)
        && key[entity.Length..].TrimStart('_').ToLowerInvariant() is "id" or "key" or "uuid";

    private static async Task<IReadOnlyList<string>> FeaturesOfServiceAsync(
        string service,
        HttpContext context
    )
    {
        var parts = service.Split('@', 2);
        var name = QueryReading.Name(parts[0], "feature service");
        var mayReadModel = Caller
            .Policy(context)
            .Allows(
                Caller.Of(context).Grant,
                Permission.Read | Permission.Predict,
                ResourceKind.Model,
                name
            );
        if (
            mayReadModel
            && await FindModelAsync(name, parts.ElementAtOrDefault(1), context) is { } model
        )
        {
            var signature = await context
                .RequestServices.GetRequiredService<ModelSignatures>()
                .GetAsync(model, context.RequestAborted);
            List<string> features =
            [
                .. signature
                    .Inputs.Select(input => input.Feature)
                    .OfType<FeatureOrigin>()
                    .Select(origin => $"{origin.View}:{origin.Name}"),
            ];
            if (features.Count > 0)
                return features;
        }

        Caller.Require(context, ResourceKind.FeatureView, name);
        return
            await context.Grain<IFeatureViewGrain>(name).GetAsync(null, context.RequestAborted)
                is null
            ? throw new NotFoundException(
                $"The field 'feature_service' names '{service}', which is neither a feature view nor a model trained with feature views."
            )
            : [service];
    }

    private static async Task<ModelVersionId?> FindModelAsync(
        string name,
        string? version,
        HttpContext context
    ) =>
        await context
            .RequestServices.GetRequiredService<IModelSource>()
            .FindAsync(name, context.RequestAborted)
            is { } model
            ? VersionReferences.Resolve(model, version ?? "")
            : null;
}
