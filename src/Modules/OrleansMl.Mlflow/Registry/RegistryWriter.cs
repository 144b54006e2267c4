using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>The steps that changes to the registry have in common.</summary>
internal static class RegistryWriter
{
    private const int MaxDescriptionLength = 100_000;

    public static string Description(this MlflowCall call)
    {
        var text = call.Fields.OptionalText("description") ?? "";
        TrackingRules.CheckLength(text, MaxDescriptionLength, "description");
        return text;
    }

    /// <summary>Returns the pairs unless they mark a prompt, which MLflow's client stores as a registered model.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> RejectPrompt(
        IReadOnlyList<KeyValuePair<string, string>> tags
    ) =>
        tags.Any(tag =>
            tag.Key == RegistrySearch.PromptTag
            && tag.Value.Equals("true", StringComparison.OrdinalIgnoreCase)
        )
            ? throw new InvalidInputException(
                "OrleansMl does not support MLflow's prompts. Log the text as an artifact of a run instead."
            )
            : tags;

    /// <summary>Changes a model's metadata, first creating its row if the model came from OrleansMl.</summary>
    public static async Task<RegistryModel> UpdateAsync(
        this MlflowCall call,
        RegistryModel model,
        Func<RegisteredModelRecord, RegisteredModelRecord> change
    )
    {
        var store = call.Service<IRegistryStore>();
        await store.TryAddAsync(model.Record, call.Aborted);
        return model with
        {
            Record = await store.UpdateAsync(model.Id, change, call.Aborted)
                ?? throw new ConflictException(
                    $"Registered Model '{model.Record.Name}' was changed by another request. Try again."
                ),
        };
    }

    public static Task TouchAsync(this MlflowCall call, RegistryModel model) =>
        call.UpdateAsync(model, record => record with { UpdatedAt = call.Now });

    /// <summary>Changes a version's metadata.</summary>
    public static async Task<RegisteredVersionRecord> UpdateAsync(
        this MlflowCall call,
        RegisteredVersionRecord version,
        Func<RegisteredVersionRecord, RegisteredVersionRecord> change
    ) =>
        (await call.Service<IRegistryStore>().UpdateVersionsAsync([version], change, call.Aborted))[
            0
        ];
}
