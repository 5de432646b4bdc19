using DynaCluster.Processes;

namespace DynaCluster.Chaos.Clusters;

/// <summary>A library that the nodes are started with (LD_PRELOAD), compiled by each run: it moves their wall
/// clock, and makes their syncs hang. The product knows nothing of it.</summary>
public static class PreloadShim
{
    /// <summary>The file with the nanoseconds by which the wall clock is moved, and whether syncs hang, in 8 bytes
    /// each.</summary>
    public const string ClockVariable = "CHAOS_CLOCK";

    // Without PASSES_TIME, monotonic clocks are left alone, because a moved wall clock changes no duration.
    private const string Source = """
        #define _GNU_SOURCE
        #include <dlfcn.h>
        #include <fcntl.h>
        #include <stdlib.h>
        #include <string.h>
        #include <sys/mman.h>
        #include <sys/time.h>
        #include <time.h>
        #include <unistd.h>

        static volatile long *moved;
        static int (*real_clock)(clockid_t, struct timespec *);

        __attribute__((constructor)) static void begin(void)
        {
            const char *file = getenv("CHAOS_CLOCK");
            int handle = file ? open(file, O_RDONLY | O_CLOEXEC) : -1;
            void *seen = handle < 0 ? MAP_FAILED : mmap(0, 2 * sizeof(long), PROT_READ, MAP_SHARED, handle, 0);
            moved = seen == MAP_FAILED ? 0 : (volatile long *)seen;
            if (handle >= 0) close(handle);
        }

        int clock_gettime(clockid_t clock, struct timespec *now)
        {
            if (!real_clock) real_clock = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
            int result = real_clock(clock, now);
            int is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME;
            if (result == 0 && moved
                && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || (PASSES_TIME && is_monotonic)))
            {
                long nanoseconds = now->tv_nsec + *moved % 1000000000L;
                now->tv_sec += *moved / 1000000000L + (nanoseconds >= 1000000000L) - (nanoseconds < 0);
                now->tv_nsec = (nanoseconds + 1000000000L) % 1000000000L;
            }
            return result;
        }

        int gettimeofday(struct timeval *now, void *zone)
        {
            struct timespec precise;
            int result = clock_gettime(CLOCK_REALTIME, &precise);
            now->tv_sec = precise.tv_sec;
            now->tv_usec = precise.tv_nsec / 1000;
            return result;
        }

        time_t time(time_t *where)
        {
            struct timespec precise;
            clock_gettime(CLOCK_REALTIME, &precise);
            if (where) *where = precise.tv_sec;
            return precise.tv_sec;
        }

        #if PASSES_TIME
        /* The kernel does not know of the offset, which must be whole seconds, so deadlines are moved back. */
        static struct timespec unmoved(const struct timespec *deadline)
        {
            long seconds = deadline->tv_sec - (moved ? *moved / 1000000000L : 0);
            return (struct timespec){ seconds > 0 ? seconds : 0, deadline->tv_nsec };
        }

        int pthread_cond_timedwait(void *condition, void *mutex, const struct timespec *deadline)
        {
            static int (*next)(void *, void *, const struct timespec *);
            struct timespec real = unmoved(deadline);
            if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
            return next(condition, mutex, &real);
        }

        int pthread_cond_clockwait(void *condition, void *mutex, clockid_t clock, const struct timespec *deadline)
        {
            static int (*next)(void *, void *, clockid_t, const struct timespec *);
            struct timespec real = unmoved(deadline);
            if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
            return next(condition, mutex, clock, &real);
        }
        #endif

        static int sync_with(const char *name, int file)
        {
            while (moved && moved[1]) usleep(20000);
            return ((int (*)(int))dlsym(RTLD_NEXT, name))(file);
        }

        int fsync(int file) { return sync_with("fsync", file); }

        int fdatasync(int file) { return sync_with("fdatasync", file); }

        /* .NET looks up its imports in libc itself, so it gets this library, which depends on libc. */
        void *dlopen(const char *name, int flags)
        {
            void *(*real)(const char *, int) = (void *(*)(const char *, int))dlsym(RTLD_NEXT, "dlopen");
            return real(name && !strcmp(name, "libc.so.6") ? getenv("LD_PRELOAD") : name, flags);
        }
        """;

    /// <param name="passesTime">Moves the monotonic clocks too, so that every timer that is due fires once.</param>
    /// <returns>The library's file, or why there is none.</returns>
    public static async Task<(string? File, string Lack)> TryCompileAsync(RunFolder folder, bool passesTime = false)
    {
        if (!OperatingSystem.IsLinux() || !Shell.Has("cc"))
        {
            return (null, "needs Linux and a C compiler (cc)");
        }

        string source = folder.At("shim.c");
        string file = folder.At("shim.so");
        await File.WriteAllTextAsync(source, Source);
        try
        {
            await Shell.MustAsync($"cc -shared -fPIC -O2 -DPASSES_TIME={(passesTime ? 1 : 0)} -o {file} {source} -ldl");
            return (file, "");
        }
        catch (InvalidOperationException failure)
        {
            return (null, $"cc cannot compile the clock library: {failure.Message}");
        }
    }
}
