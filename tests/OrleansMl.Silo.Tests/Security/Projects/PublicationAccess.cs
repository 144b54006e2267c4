namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The entrances of the <see cref="AccessTable"/> that publish a model to devices.</summary>
internal static class PublicationAccess
{
    public const string Text = """
        reader trainer operator admin | own
        GET /api/v1/models/{model}/devices
        GET /api/v1/models/{model}/devices/{alias}/file

        operator admin | own
        PUT /api/v1/models/{model}/devices/{alias}
        DELETE /api/v1/models/{model}/devices/{alias}
        """;
}
