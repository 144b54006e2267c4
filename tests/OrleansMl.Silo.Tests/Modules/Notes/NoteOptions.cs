namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class NoteOptions
{
    public string Signature { get; set; } = "";
}
