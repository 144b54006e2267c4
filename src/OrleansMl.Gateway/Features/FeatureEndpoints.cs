using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving;
using OrleansMl.Services.Features;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Features;

/// <summary>Save, find, show, read and delete feature views.</summary>
internal static class FeatureEndpoints
{
    private const int InitialBufferSize = 8192;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var features = routes
            .MapGroup("/api/v1/features")
            .InArea("Features")
            .Needs(Permission.Read | Permission.Predict)
            .On(ResourceKind.FeatureView, "view");
        features
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List feature views, newest first")
            .TakesQuery(
                "search",
                "Search terms, matched against a view's name, features, keys, description and owner."
            )
            .TakesPage()
            .Produces<CatalogPage>();
        features
            .MapPut("/{view}", SaveAsync)
            .Needs(Permission.Train)
            .Audited("feature.save", "feature", "view")
            .WithSummary("Create or update a feature view")
            .Accepts<string>("application/json", DocumentText.Types);
        features
            .MapPost("/{view}/check", CheckAsync)
            .Needs(Permission.Train)
            .NotAudited()
            .WithSummary(
                "Show how a definition would affect a feature view's dependents, without saving it"
            )
            .Accepts<string>("application/json", DocumentText.Types);
        features
            .MapGet("/{view}", GetAsync)
            .WithSummary("Show a feature view's features and freshness")
            .TakesQuery(
                "version",
                "The version of the feature view. Default: the newest.",
                Microsoft.OpenApi.JsonSchemaType.Integer
            );
        features
            .MapDelete("/{view}", DeleteAsync)
            .Needs(Permission.Operate)
            .Audited("feature.delete", "feature", "view")
            .WithSummary("Delete an unused feature view");
        features
            .MapPost("/read", ReadAsync)
            .Needs(Permission.Read | Permission.Predict, ModelScope.All)
            .ChecksProject()
            .WithName("readFeatures")
            .WithSummary("Read the features of the given keys")
            .WithMetadata(ServedCall.Metadata)
            .TakesBody(typeof(FeatureReadBody))
            .Produces<FeatureReadResponse>();
        routes
            .MapPost("/get-online-features", FeastEndpoint.ReadAsync)
            .InArea("Features")
            .Needs(Permission.Read | Permission.Predict, ModelScope.All)
            .ChecksProject()
            .WithName("getOnlineFeatures")
            .WithSummary(
                "Read features using the request and response format of Feast's feature server"
            )
            .TakesBody(typeof(FeastBody));
    }

    private static async Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context)
    {
        var visible = await DataAccess.VisibleAsync(context, ResourceKind.FeatureView);
        if (QueryReading.Text(context.Request, "search") is not { } search)
            return await CatalogPages.ReadAsync(
                catalog,
                CatalogKinds.FeatureView,
                visible,
                context
            );
        var (offset, limit) = QueryReading.Page(context.Request);
        return await CatalogPages.SearchAsync(
            catalog,
            CatalogKinds.FeatureView,
            visible,
            search,
            offset,
            limit,
            context.RequestAborted
        );
    }

    private static async Task<FeatureViewSnapshot> SaveAsync(string view, HttpContext context)
    {
        var grain = Grain(view, context);
        var text = await DocumentText.ReadAsync(context, "feature view");
        // The grain reports the errors of a document that cannot be parsed.
        if (FeatureViewDocument.TryParse(text, out var document, out _))
            await Submissions.RequireScopeAsync(context, document.GetUses());

        var saved = await grain.SaveAsync(text, Caller.Name(context), context.RequestAborted);
        return saved with
        {
            Effects = await context.FindEffectsAsync(new FeatureViewChange(view, saved.Version)),
        };
    }

    private static async Task<ChangePreview> CheckAsync(string view, HttpContext context)
    {
        var current = await Grain(view, context).GetAsync(version: null, context.RequestAborted);
        var text = await DocumentText.ReadAsync(context, "feature view");
        if (!FeatureViewDocument.TryParse(text, out var document, out var errors))
            throw DocumentError.ToException("feature view", errors);
        await Submissions.RequireScopeAsync(context, document.GetUses());

        var version = await context
            .RequestServices.GetRequiredService<FeatureViews>()
            .PreviewVersionAsync(view, document, current, context.RequestAborted);
        return await context.PreviewAsync(new FeatureViewChange(view, version));
    }

    private static async Task<FeatureViewSnapshot> GetAsync(string view, HttpContext context)
    {
        var version = QueryReading.OptionalInteger(context.Request, "version", 1, int.MaxValue);
        return await Grain(view, context).GetAsync(version, context.RequestAborted)
            ?? throw new NotFoundException(
                $"Feature view '{view}{(version is null ? "" : $"@{version}")}' was not found."
            );
    }

    private static async Task<NoContent> DeleteAsync(string view, HttpContext context)
    {
        await DeletionEndpoints.DeleteIfExistsAsync(
            context,
            new(DeletionKinds.FeatureView, QueryReading.Name(view, "feature view"))
        );
        return TypedResults.NoContent();
    }

    private static async Task ReadAsync(FeatureStore store, HttpContext context)
    {
        var body = await RequestBodies.ReadJsonAsync<FeatureReadBody>(context);
        FeatureStore.RequireRows(body.Rows.Count);
        var reading = await FindAsync(store, body.Features, context);
        var at = store.MomentOf(ToUtc(body.At));
        // Buffer the response, so that a failed read yields an error rather than partial output.
        using var json = new PooledBufferWriter(InitialBufferSize);
        var sink = new JsonFeatureSink(reading, json);
        sink.Write(Encoding.UTF8.GetBytes($"{{\"snapshot\":{reading.Snapshot},\"rows\":["));
        for (var i = 0; i < body.Rows.Count; i++)
        {
            if (i > 0)
                sink.Write(","u8);
            sink.Begin();
            reading.Read(Texts(body.Rows[i]), at, sink);
            sink.End();
        }
        sink.Write("]}"u8);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = json.Written.Length;
        await context.Response.BodyWriter.WriteAsync(json.Written, context.RequestAborted);
    }

    // A time without an offset is UTC, like the values of date columns.
    private static DateTimeOffset? ToUtc(DateTime? time) =>
        time switch
        {
            null => null,
            { Kind: DateTimeKind.Local } local => new DateTimeOffset(local.ToUniversalTime()),
            { } utc => new DateTimeOffset(utc.Ticks, TimeSpan.Zero),
        };

    /// <summary>Prepares a lookup of features, if the caller may read all their views.</summary>
    internal static ValueTask<FeatureReading> FindAsync(
        FeatureStore store,
        IReadOnlyList<string> features,
        HttpContext context
    )
    {
        foreach (var view in FeatureStore.ViewsOf(features))
            Caller.Require(context, ResourceKind.FeatureView, view);

        return store.FindAsync(features, Caller.Of(context).Grant, context.RequestAborted);
    }

    private static Dictionary<string, string?> Texts(IReadOnlyDictionary<string, JsonElement> row)
    {
        var texts = new Dictionary<string, string?>(row.Count);
        foreach (var (name, value) in row)
            texts[name] = Text(value);
        return texts;
    }

    /// <summary>A key's value as text.</summary>
    internal static string? Text(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Null => null,
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
            _ => throw RequestException.Invalid(
                $"Expected each entity key to be a string, a number or a boolean, got {value.ValueKind.ToString().ToLowerInvariant()}."
            ),
        };

    private static IFeatureViewGrain Grain(string view, HttpContext context) =>
        context.Grain<IFeatureViewGrain>(QueryReading.Name(view, "feature view"));
}
