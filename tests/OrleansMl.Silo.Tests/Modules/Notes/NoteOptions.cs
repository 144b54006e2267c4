namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class NoteOptions
{
    public const string Section = "OrleansMl:Notes";

    public string Signature { get; set; } = "";
}
