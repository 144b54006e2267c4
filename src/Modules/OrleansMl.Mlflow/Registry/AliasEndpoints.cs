using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Gateway.Comparisons;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Mlflow.Registry;

/// <summary>MLflow's routes for aliases, which are the model's own aliases and therefore move traffic.</summary>
internal static class AliasEndpoints
{
    private const string Latest = "latest";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMlflow(
            "GET registered-models/alias",
            Permission.Read,
            "Show the version that an alias points to",
            GetAsync
        );
        routes
            .MapMlflow(
                "POST registered-models/alias",
                Permission.Operate,
                "Point an alias at a version",
                SetAsync
            )
            .Audited("model.alias.move", "model");
        routes
            .MapMlflow(
                "DELETE registered-models/alias",
                Permission.Operate,
                "Remove an alias",
                DeleteAsync
            )
            .Audited("model.alias.remove", "model");
    }

    /// <summary>Returns the version of an alias, or the highest version for <c>latest</c>.</summary>
    public static async Task<RegisteredVersionRecord> ResolveAsync(
        RegistryReader reader,
        RegistryModel model,
        string alias
    )
    {
        if (Normalize(alias) == Latest)
            return (await reader.ListVersionsAsync(model)).LastOrDefault()
                ?? throw new NotFoundException($"Model '{model.Record.Name}' has no versions.");

        return model.State.Aliases.TryGetValue(Normalize(alias), out var number)
            ? await reader.GetVersionAsync(model, number)
            : throw new InvalidInputException($"Registered model alias {alias} not found.");
    }

    private static async Task<object?> GetAsync(MlflowCall call)
    {
        var reader = new RegistryReader(call);
        var model = await reader.RequestedModelAsync();
        return new
        {
            ModelVersion = RegistryJson.Of(
                call,
                model,
                await ResolveAsync(reader, model, call.Fields.Text("alias"))
            ),
        };
    }

    private static async Task<object?> SetAsync(MlflowCall call)
    {
        var spelling = call.Fields.Text("alias");
        var alias = Validate(spelling);
        var (model, version) = await new RegistryReader(call).RequestedVersionAsync();

        ServedAliases.RequireNoOutage(
            model.State,
            alias,
            version.Version,
            alias == PromotionPolicy.ChampionAlias
                ? "If you only want to load this version in Python, give it a different alias."
                : "If you no longer need to serve those requests, delete the alias first."
        );
        if (model.State.IsServable(version.Version))
            await call.Service<VersionWarmUp>()
                .WarmAsync(new(model.Id, version.Version), call.Aborted);

        await MoveAsync(call, model, alias, version.Version);
        if (spelling != model.Record.AliasSpellings.GetValueOrDefault(alias, alias))
            await call.UpdateAsync(model, record =>
                record with
                {
                    AliasSpellings = record.AliasSpellings.SetItem(alias, spelling),
                }
            );
        return null;
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        var alias = Normalize(call.Fields.Text("alias"));
        var model = await new RegistryReader(call).RequestedModelAsync();
        if (!model.State.Aliases.ContainsKey(alias))
            return null;

        await MoveAsync(call, model, alias, version: null);
        await call.UpdateAsync(model, record =>
            record with
            {
                AliasSpellings = record.AliasSpellings.Remove(alias),
            }
        );
        return null;
    }

    private static async Task MoveAsync(
        MlflowCall call,
        RegistryModel model,
        string alias,
        int? version
    )
    {
        var move = new AliasMove
        {
            CommandId = CommandIds.Take(null),
            Alias = alias,
            Version = version,
            Reason = "changed through MLflow's API",
            By = Caller.Name(call.Context),
        };
        await call.Context.Grain<IModelGrain>(model.Id).MoveAliasAsync(move, call.Aborted);
        call.Service<ModelRoutes>().Invalidate(model.Id);
        AuditTrail.AddDetail(
            call.Context,
            $"{alias} -> {(version is null ? "no version" : $"version {version}")}"
        );
    }

    private static string Validate(string spelling)
    {
        var alias = Normalize(spelling);
        if (alias == Latest || (alias is ['v', _, ..] ? alias[1..] : alias).All(char.IsAsciiDigit))
            throw new InvalidInputException(
                $"The alias name '{spelling}' is reserved, because it would be read as a version. Choose another name."
            );

        return ResourceName.IsValid(alias) && !alias.Contains('.', StringComparison.Ordinal)
            ? alias
            : throw new InvalidInputException(
                $"Invalid alias name: '{spelling}'. Expected 1 to {ResourceName.MaxLength} ASCII letters, digits, '_' and '-', beginning with a letter or digit."
            );
    }

    private static string Normalize(string alias) =>
        string.Concat(alias.Select(char.ToLowerInvariant));
}
