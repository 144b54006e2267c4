using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>MLflow's routes for registered models.</summary>
internal static class RegisteredModelEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapMlflow(
                "POST registered-models/create",
                Permission.Train,
                "Create a registered model",
                CreateAsync
            )
            .Audited("model.create", "model");
        routes.MapMlflow(
            "GET registered-models/get",
            Permission.Read,
            "Show a registered model",
            GetAsync
        );
        routes
            .MapMlflow(
                "GET registered-models/search",
                Permission.Read,
                "Search registered models",
                RegistrySearch.ModelsAsync
            )
            .FiltersByProject();
        routes.MapMlflow(
            "PATCH registered-models/update",
            Permission.Train,
            "Describe a registered model",
            DescribeAsync
        );
        routes
            .MapMlflow(
                "POST registered-models/rename",
                Permission.Operate,
                "Rename a registered model",
                RenameAsync
            )
            .Audited("model.rename", "model");
        routes
            .MapMlflow(
                "DELETE registered-models/delete",
                Permission.Operate,
                "Delete a registered model with its versions",
                DeleteAsync
            )
            .Audited("model.delete", "model");
        routes.MapMlflow(
            "POST registered-models/set-tag",
            Permission.Train,
            "Set a tag of a registered model",
            SetTagAsync
        );
        routes.MapMlflow(
            "DELETE registered-models/delete-tag",
            Permission.Train,
            "Delete a tag of a registered model",
            DeleteTagAsync
        );
    }

    private static async Task<object?> CreateAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var now = call.Now;
        var record = new RegisteredModelRecord("", call.Scope.FullName(name), now, now)
        {
            Description = call.Description(),
        };
        record = record with
        {
            Tags = record.Tags.With(RegistryWriter.RejectPrompt(call.Fields.Pairs("tags"))),
        };
        var project = call.Scope.ProjectOf(name);
        call.Scope.Require(project);

        var prefix = call.Service<IProjects>().Qualify(project, "");
        foreach (var id in RegistryNames.Candidates(prefix, record.Name[prefix.Length..]))
        {
            await RequireUnusedAsync(call, name);
            if (
                await call.Context.Grain<IModelGrain>(id).GetNextVersionAsync(call.Aborted) > 1
                || !await call.Service<IRegistryStore>()
                    .TryAddAsync(record with { Model = id }, call.Aborted)
            )
                continue;

            AuditTrail.AddDetail(call.Context, $"MLflow name '{name}'", $"model/{id}");
            return await RespondAsync(
                call,
                RegistryModel.Of(record with { Model = id }, state: null)
            );
        }
        throw new InvalidInputException(
            $"Too many models have a name similar to '{name}', so OrleansMl cannot derive a unique name for this model. Change at least one letter (a to z) or digit in the name."
        );
    }

    private static async Task<object?> GetAsync(MlflowCall call) =>
        await RespondAsync(call, await new RegistryReader(call).RequestedModelAsync());

    private static async Task<object?> DescribeAsync(MlflowCall call)
    {
        var description = call.Description();
        return await RespondAsync(
            call,
            await ChangeAsync(call, record =>
                record with
                {
                    Description = description,
                    UpdatedAt = call.Now,
                }
            )
        );
    }

    private static async Task<object?> RenameAsync(MlflowCall call)
    {
        var name = call.Fields.Text("new_name");
        var model = await new RegistryReader(call).RequestedModelAsync();
        var fullName = call.Scope.FullName(name);
        var project = call.Service<IProjects>().OwnerOf(model.Id);
        if (call.Scope.ProjectOf(name) != project)
            throw new InvalidInputException(
                $"Renaming the model to '{name}' would move it from project '{project}' to project '{call.Scope.ProjectOf(name)}'. Models cannot move between projects. Create a model with the new name, and copy the versions to it."
            );
        // Services outside the cluster load models by name, and an unreviewed model could take a name that became free.
        if (fullName != model.Record.Name && model.State.Review.IsRequired)
            throw new ConflictException(
                $"{model.Id} requires approval, so it cannot be renamed. Renaming would let an unapproved model take over the old name. Ask an administrator to turn off the approval requirement first."
            );
        if (fullName != model.Record.Name)
            await RequireUnusedAsync(call, name);

        AuditTrail.AddDetail(call.Context, $"renamed to '{name}'");
        var now = call.Now;
        return await RespondAsync(
            call,
            await call.UpdateAsync(model, record =>
                record with
                {
                    Name = fullName,
                    UpdatedAt = now,
                    RenamedAt = now,
                }
            )
        );
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        var model = await new RegistryReader(call).RequestedModelAsync();
        await DeletionEndpoints.ExecuteAsync(
            call.Context,
            new(DeletionKinds.Model, model.Id),
            new()
        );
        return null;
    }

    private static async Task<object?> SetTagAsync(MlflowCall call)
    {
        var tags = RegistryWriter.RejectPrompt([call.Fields.Pair()]);
        await ChangeAsync(call, record => record with { Tags = record.Tags.With(tags) });
        return null;
    }

    private static async Task<object?> DeleteTagAsync(MlflowCall call)
    {
        var key = call.Fields.Text("key");
        await ChangeAsync(call, record => record with { Tags = record.Tags.Remove(key) });
        return null;
    }

    private static async Task<RegistryModel> ChangeAsync(
        MlflowCall call,
        Func<RegisteredModelRecord, RegisteredModelRecord> change
    ) => await call.UpdateAsync(await new RegistryReader(call).RequestedModelAsync(), change);

    private static async Task RequireUnusedAsync(MlflowCall call, string name)
    {
        TrackingRules.CheckLength(name, RegistryNames.MaxLength, "name");
        if (await new RegistryReader(call).FindAsync(call.Scope.FullName(name)) is not null)
            throw MlflowErrors.AlreadyExists($"Registered Model (name={name}) already exists.");
    }

    private static async Task<object?> RespondAsync(MlflowCall call, RegistryModel model) =>
        new { RegisteredModel = await RegistryJson.OfAsync(call, model) };
}
