converged_folder: /srv/converged
converged_sites: [shop, blog, wiki]
