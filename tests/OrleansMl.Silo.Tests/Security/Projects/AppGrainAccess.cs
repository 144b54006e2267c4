namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The part of the <see cref="AccessTable"/> for the grains that create topics and import models.</summary>
internal static class AppGrainAccess
{
    public const string Text = """
        reader trainer operator admin | shared | all models
        ITopicSettingsGrain.GetAsync

        operator admin | own | all models
        ITopicSettingsGrain.PutAsync

        operator admin | own
        IModelImportGrain.UploadAsync
        IModelImportGrain.ImportAsync
        """;
}
