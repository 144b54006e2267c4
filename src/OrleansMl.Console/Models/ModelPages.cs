using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Models.Playground;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.Models;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Models;

internal static class ModelPages
{
    private const string TryRoute = "/models/{model}/versions/{version:int}/try";

    // ASP.NET Core's limit for one field; an image of 224 × 224 pixels takes a third of it.
    private const int MaxTryBytes = 4 << 20;

    public static void Map(RouteGroupBuilder pages)
    {
        Actions.ModelActionPages.Map(pages);
        pages.MapGet("/models", context => Page.WriteAsync<ModelList>(context)).FiltersByProject();
        pages
            .MapGet("/models/{model}", (string model, HttpContext context) =>
                Page.WriteAsync<ModelView>(context, new() { [nameof(ModelView.Model)] = model })
            )
            .Needs(OperationAccess.ReadModel);
        pages
            .MapGet(
                "/models/{model}/versions/{version:int}",
                (string model, int version, HttpContext context) =>
                    Page.WriteAsync<VersionView>(
                        context,
                        new()
                        {
                            [nameof(VersionView.Model)] = model,
                            [nameof(VersionView.Version)] = version,
                        }
                    )
            )
            .Needs(OperationAccess.ReadModel);
        pages
            .MapGet(TryRoute, (string model, int version, HttpContext context) =>
                WriteTryAsync(model, version, submitted: null, context)
            )
            .Needs(OperationAccess.Predict);
        pages
            .MapPost(TryRoute, async (string model, int version, HttpContext context) =>
                await WriteTryAsync(model, version, await ReadTryFormAsync(context), context)
            )
            .Needs(OperationAccess.Predict);
        pages
            .MapGet("/models/{model}/alias", (string model, HttpContext context) =>
                Page.WriteAsync<MoveAlias>(context, new() { [nameof(MoveAlias.Model)] = model })
            )
            .Needs(OperationAccess.PromoteModel);
        pages
            .MapPost("/models/{model}/alias", MoveAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.alias.move", "model", "model");
        pages
            .MapPost("/models/{model}/review", DecideAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.review.decide", "model", "model");
    }

    private static Task<IFormCollection> ReadTryFormAsync(HttpContext context)
    {
        if (
            context.Request.ContentType?.StartsWith(
                "multipart/",
                StringComparison.OrdinalIgnoreCase
            ) != true
        )
            return ConsoleForm.ReadAsync(context, MaxTryBytes);

        // Uploaded photos have the same limit as in the API.
        RequestBodies.LiftServerLimit(context);
        return ConsoleForm.ReadAsync(context, context.Options.MaxInferenceBytes);
    }

    private static Task WriteTryAsync(
        string model,
        int version,
        IFormCollection? submitted,
        HttpContext context
    ) =>
        Page.WriteAsync<TryView>(
            context,
            new()
            {
                [nameof(TryView.Model)] = model,
                [nameof(TryView.Version)] = version,
                [nameof(TryView.Submitted)] = submitted,
            },
            hasEmbeddedImages: submitted is not null
        );

    private static async Task DecideAsync(string model, ModelReader models, HttpContext context)
    {
        var form = await ConsoleForm.ReadAsync(context);
        await models.FindAsync(Caller.Of(context), model, context.RequestAborted);
        await models.DecideAsync(
            new ModelVersionId(model, Number(form, "version", 1)),
            form["decision"] == "approve",
            Number(form, "expected", 0),
            Text(form, "reason"),
            Caller.Name(context),
            context.RequestAborted
        );
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/models/{model}");
    }

    private static async Task MoveAsync(string model, ModelReader models, HttpContext context)
    {
        var form = await ConsoleForm.ReadAsync(context);
        var snapshot = await models.FindAsync(Caller.Of(context), model, context.RequestAborted);
        var move = new AliasMove
        {
            CommandId = CommandIds.Take(form["commandId"]),
            Alias = ModelEndpoints.AliasName(form["alias"].ToString()),
            Version = Number(form, "version", 1),
            // Expect the version that the viewer saw, so a concurrent move is not overwritten.
            Expected = Number(form, "expected", 0),
            Resume = form["resume"] == "true",
            Reason = Text(form, "reason"),
            By = Caller.Name(context),
        };
        Actions.CallerConfirmation.Require(
            await models.FindCallerWarningAsync(
                snapshot,
                move.Alias,
                move.Version.Value,
                context.RequestAborted
            ),
            form[Actions.CallerConfirmation.Field.Name] == "true"
        );

        await models.MoveAliasAsync(model, move, context.RequestAborted);
        AuditTrail.AddDetail(
            context,
            $"{move.Alias} -> version {move.Version}{(move.Reason.Length > 0 ? $": {move.Reason}" : "")}, from the console"
        );
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/models/{model}");
    }

    private static int Number(IFormCollection form, string field, int minimum) =>
        int.TryParse(form[field], NumberStyles.None, CultureInfo.InvariantCulture, out var value)
        && value >= minimum
            ? value
            : throw RequestException.Invalid(
                $"{field}: expected an integer of at least {minimum}, got '{form[field]}'."
            );

    private static string Text(IFormCollection form, string field)
    {
        const int max = 500;
        var text = form[field].ToString().Trim();
        return text.Length <= max
            ? text
            : throw RequestException.Invalid(
                $"{field}: expected at most {max} characters, got {text.Length}."
            );
    }
}
