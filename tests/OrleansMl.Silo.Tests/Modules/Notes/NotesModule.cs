using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Silo.Tests.Modules.Notes;

/// <summary>A module that keeps short notes in memory.</summary>
internal static class NotesModule
{
    public static SiloModules AddNotes(this SiloModules modules) =>
        modules.Add<NoteStore>(module =>
            module
                .Services(services => services.AddSingleton<NoteStore>())
                .Options<NoteOptions>(NoteOptions.Section)
                .Work<WriteNoteWork>("write-note")
                .Routes(MapRoutes)
                .DeletionRule<NoteRule>()
                .Erasure<NoteErasure>()
        );

    private static void MapRoutes(IEndpointRouteBuilder routes) =>
        routes
            .MapGet("/api/v1/notes", (NoteStore notes) => notes.Texts)
            .Needs(Permission.Read, ModelScope.All);
}
