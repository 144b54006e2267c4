namespace OrleansMl.Core.Operations;

/// <summary>Disk space set aside for deletions, which have to write to the database before they free anything.</summary>
public interface IDiskReserve
{
    /// <summary>Sets the space aside, if the disk has plenty.</summary>
    void Refill();

    /// <summary>Frees the space if the disk is nearly full.</summary>
    void ReleaseIfFull();
}
