using OrleansMl.Core.Tracking.Search;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>Searches registered models and their versions in memory.</summary>
internal static class RegistrySearch
{
    public const string PromptTag = "mlflow.prompt.is_prompt";

    private static readonly SearchField Name = new(SearchFieldKind.Attribute, "name");
    private static readonly SortKey ByName = new(Name, IsAscending: true);
    private static readonly SortKey ByNumber = new(
        new(SearchFieldKind.Attribute, "version_number"),
        IsAscending: false
    );
    private static readonly SortKey ByUpdate = new(
        new(SearchFieldKind.Attribute, "last_updated_timestamp"),
        IsAscending: false
    );

    public static async Task<object?> ModelsAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var grammar = SearchGrammar.RegisteredModels;
        var reader = new RegistryReader(call);
        var filter = ReadFilter(grammar, fields);
        var order = grammar.ParseOrderBy(fields.Texts("order_by")).Append(ByName);
        var offset = fields.Offset();
        var limit = fields.MaxResults(100, 1000);
        var page = (await reader.ListAsync()).Search(filter, order, ValueOf).Page(offset, limit);

        List<object> models = [];
        foreach (var record in page.Items)
            models.Add(await RegistryJson.OfAsync(call, await reader.LoadAsync(record)));
        return new { RegisteredModels = models, page.NextPageToken };

        object? ValueOf(RegisteredModelRecord model, SearchField field) =>
            field switch
            {
                { Kind: SearchFieldKind.Tag } => model.Tags.GetValueOrDefault(field.Key),
                { Key: "name" } => call.Scope.DisplayName(model.Name),
                { Key: "creation_timestamp" } => model.CreatedAt,
                _ => model.UpdatedAt,
            };
    }

    public static async Task<object?> VersionsAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var grammar = SearchGrammar.ModelVersions;
        var reader = new RegistryReader(call);
        var filter = ReadFilter(grammar, fields);
        var requested = grammar.ParseOrderBy(fields.Texts("order_by"));
        SortKey[] order = [.. requested.DefaultIfEmpty(ByUpdate), ByName, ByNumber];
        var offset = fields.Offset();
        var limit = fields.MaxResults(10_000, 200_000);

        var records = (await reader.ListAsync())
            .Where(record =>
                filter.All(clause =>
                    clause.Field != Name || clause.Matches(call.Scope.DisplayName(record.Name))
                )
            )
            .ToDictionary(record => record.Model);
        var page = (await reader.ListVersionsAsync([.. records.Keys]))
            .Search(filter, order, ValueOf)
            .Page(offset, limit);

        Dictionary<string, RegistryModel> models = [];
        foreach (var id in page.Items.Select(version => version.Model).Distinct())
            models[id] = await reader.LoadAsync(records[id]);
        var versions = page
            .Items.Where(version => models[version.Model].State.HasVersion(version.Version))
            .Select(version => RegistryJson.Of(call, models[version.Model], version));
        return new { ModelVersions = versions.ToList(), page.NextPageToken };

        object? ValueOf(RegisteredVersionRecord version, SearchField field) =>
            field switch
            {
                { Kind: SearchFieldKind.Tag } => version.Tags.GetValueOrDefault(field.Key),
                { Key: "name" } => call.Scope.DisplayName(records[version.Model].Name),
                { Key: "run_id" } => version.RunId,
                { Key: "source_path" } => RegistryJson.Source(version),
                { Key: "version_number" } => version.Version,
                { Key: "creation_timestamp" } => version.CreatedAt,
                _ => RegistryJson.UpdatedAt(records[version.Model], version),
            };
    }

    // The client excludes prompts from every search with a condition that must hold for models without the tag. No model has it.
    private static List<SearchClause> ReadFilter(SearchGrammar grammar, MlflowFields fields) =>
        [
            .. grammar
                .ParseFilter(fields.OptionalText("filter"))
                .Where(clause => clause.Field.Key != PromptTag || !clause.Matches("false")),
        ];
}
